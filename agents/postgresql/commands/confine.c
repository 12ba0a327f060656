/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/confine.h"

#include "commands/cluster.h"
#include "commands/run.h"

void
confine(struct host *h, const char *clone)
{
    const struct cib *c = cluster_cib(h);
    const char *id = pool_format("%s-on-data-nodes", clone);
    const char *terms = "";
    const char *names = "";

    if (xml_select(c->root, "constraints/*[@id='%s']", id) != nullptr) {
        return;
    }
    for (size_t i = 0; i < h->node.n; i++) {
        const char *name = h->node.names[i];

        /* With a wrong name, the rule would stop the data on its node. */
        if (xml_select(c->nodes, "node[@uname='%s']", name) == nullptr) {
            FAIL("%s has a copy of the data, but is no node of the cluster. Add it first.",
                 "%s "
                 "はデータの複製先ですが、クラスターのノードではありません。先に追加してください。",
                 name);
        }
        terms = pool_format(
            "%s<expression id='%s-not-%s' attribute='#uname' operation='ne' value='%s'/>", terms,
            id, name, name);
        names = pool_add_word(names, name);
    }
    begin_changes();
    RUN(h, "cibadmin", "--modify", "--scope", "configuration", "--xml-text",
        pool_format("<configuration><resources><clone id='%s'><meta_attributes id='%s-meta'>"
                    "<nvpair id='%s-max' name='clone-max' value='%zu'/>"
                    "</meta_attributes></clone></resources><constraints>"
                    "<rsc_location id='%s' rsc='%s' resource-discovery='never'>"
                    "<rule id='%s-rule' score='-INFINITY' boolean-op='and'>%s</rule>"
                    "</rsc_location></constraints></configuration>",
                    clone, id, id, h->node.n, id, clone, id, terms));
    SAY("%s now runs only on these nodes: %s", "%s を次のノードに限定しました: %s", clone, names);
}
