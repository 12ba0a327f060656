/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "design/parts.h"

static void
settle(struct design *d)
{
    d->has_topic[TOPIC_NGINX] = true;
    d->is_restarted = true;
    d->v.nginx_config = or_else(d->v.nginx_config, "/etc/nginx/nginx.conf");
    d->v.port = or_else(d->v.port, "80");
}

static void
add(struct design *d)
{
    struct resource *r = design_add_main(d, "service", "ocf:heartbeat:nginx",
                                         WHY("The cluster starts nginx instead of systemd.",
                                             "systemd に代わり、クラスターが nginx を起動する。"));

    list_add_all(&d->packages, list_of("nginx libnginx"));
    list_add(&d->labels, pool_format("httpd_config_t=%s", d->v.nginx_config));
    list_add(&d->labels,
             d->data == &data_disk ? pool_format("httpd_sys_content_t=%s", d->v.directory) : "");
    set_parameter(r, "configfile", d->v.nginx_config,
                  WHY("This file must be the same on all nodes.", "全ノードで同じ内容にする。"));
    set_parameter(r, "external_monitor30_cmd", "/usr/libexec/ocf-aws/nginx-accepts",
                  WHY("The monitor fails if the workers stop accepting connections. It sends no "
                      "request, so it depends on no backend.",
                      "ワーカーが接続を受け付けなくなると、監視が失敗する。リクエストは送らないため"
                      "、バックエンドには依存しない。"));
    set_timeouts(r, "start=40s stop=60s");
    OP(r, "monitor", "30s", d->interval, .level = "30");
    set_timeouts(r, "reload=40s");
}

const struct part service_nginx = {"nginx", settle, add};
