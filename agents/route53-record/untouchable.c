/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Recognize the records that the agent must not touch:
 *
 * 1. A CNAME record. DNS does not allow A or AAAA records beside it.
 * 2. An alias record, or a record of a traffic policy. It has no address to replace.
 * 3. A record with a SetIdentifier, if the parameter set_identifier is not set.
 * 4. A record without a SetIdentifier, if the parameter set_identifier is set.
 * 5. A protected record. The agent learns of the protection only when Route 53 refuses a change.
 *
 * record.c also leaves a record alone if its SetIdentifier differs from the parameter, or if the
 * agent has no address of the record's family.
 */
#include "record.h"

#include "base/log.h"

int
untouchable_check(const struct record *r, const struct zone *z, const struct route53_set *set,
                  struct err *e)
{
    const char *wanted = r->set_identifier;

    if (strcmp(set->type, "CNAME") == 0) {
        (void)err_set(e, ERR_PARAM, "%s is a CNAME record in %s", r->host, z->id);
        return err_advise(e, "delete it, or set another name");
    }
    if (wanted == nullptr && set->set_identifier != nullptr) {
        (void)err_set(e, ERR_PARAM, "%s record %s has a routing policy (%s)", set->type, r->host,
                      z->id);
        return err_advise(e, "set set_identifier, for example to \"%.60s\"", set->set_identifier);
    }
    if (wanted != nullptr && set->set_identifier == nullptr) {
        (void)err_set(e, ERR_PARAM,
                      "set_identifier=\"%.60s\": %s record %s is a simple record (%s)", wanted,
                      set->type, r->host, z->id);
        return err_advise(e, "remove set_identifier");
    }
    if (!set->has_values && (wanted == nullptr || strcmp(wanted, set->set_identifier) == 0)) {
        (void)err_set(e, ERR_PARAM, "%s record %s is an alias or has a traffic policy (%s)",
                      set->type, r->host, z->id);
        return err_advise(e, "replace it");
    }
    return 0;
}

/*
 * Route 53 returns InvalidChangeBatch both for a protected record and for a record that somebody
 * else has changed, so this function must search the error message. The message also contains the
 * host name. Each search phrase contains a space, so it cannot match a part of the host name.
 *
 * Source: Route 53 Developer Guide, "Changing records that are protected".
 */
void
untouchable_explain_protection(const struct record *r, const struct zone *z, struct err *e)
{
    OCF_BUF struct buf protections = BUF_INIT(ERR_ADVICE_MAX);
    /* A canonical name writes "*" as \052, and a shell would remove an unquoted backslash. */
    const char *quote = strchr(r->host, '\\') == nullptr ? "" : "\"";

    if (e->code != -ERR_CONFLICT || strstr(e->text, " is protected") == nullptr) {
        return;
    }
    log_warning("%s: %s", z->id, e->text);
    if (strstr(e->text, "type A ") != nullptr || strstr(e->text, "type A,") != nullptr) {
        buf_addf(&protections, " RecordName=%s%s%s,RecordType=A", quote, r->host, quote);
    }
    if (strstr(e->text, "type AAAA") != nullptr) {
        buf_addf(&protections, " RecordName=%s%s%s,RecordType=AAAA", quote, r->host, quote);
    }
    (void)err_set(e, ERR_REJECTED, "%.200s is protected", r->host);
    (void)err_advise(e,
                     "aws route53 delete-resource-record-set-protections --hosted-zone-id %s "
                     "--protections%s",
                     z->id, buf_str(&protections));
    /* Only a name with many escapes makes the command too long. Never show a part of a command. */
    if (protections.overflowed || strlen(e->advice) == sizeof(e->advice) - 1) {
        (void)err_advise(e, "delete its resource record set protection");
    }
}
