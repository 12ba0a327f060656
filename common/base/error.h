/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ERROR_H
#define OCF_AWS_ERROR_H

#include "base/clients.h"
#include "base/memory.h"

#include <stdarg.h>

/*
 * Each error has a code, and each code belongs to a class. Retries and exit codes depend mainly on
 * the class. The text of an error is for people.
 *
 *   CONFIG       the configuration is wrong for every node
 *   ENVIRONMENT  something on this host is wrong or missing
 *   AUTH         credentials are missing, expired or refused; new credentials may work
 *   DENIED       the credentials are valid, but IAM does not allow the call
 *   NOT_FOUND    the object does not exist
 *   CONFLICT     the object is in a state that forbids the call
 *   THROTTLED    there were too many calls
 *   TRANSIENT    the network or the service has a fault that will pass
 *   UNCERTAIN    the answer to a write was lost: read before writing again
 *   PROTOCOL     the answer is not one that the service would send
 *   DEADLINE     there is no time left
 *   BUG          this program has a defect
 */
enum err_class {
    ERR_CLASS_NONE = 0,
    ERR_CLASS_CONFIG,
    ERR_CLASS_ENVIRONMENT,
    ERR_CLASS_AUTH,
    ERR_CLASS_DENIED,
    ERR_CLASS_NOT_FOUND,
    ERR_CLASS_CONFLICT,
    ERR_CLASS_THROTTLED,
    ERR_CLASS_TRANSIENT,
    ERR_CLASS_UNCERTAIN,
    ERR_CLASS_PROTOCOL,
    ERR_CLASS_DEADLINE,
    ERR_CLASS_BUG,
};

/*
 * The table of all errors. Each row gives the code without the prefix ERR_, the class, and the
 * default text. Functions return 0 or a negated code, written -ERR_x.
 */
#define ERR_LIST(X)                                                                                \
    X(PARAM, CONFIG, "invalid parameter")                                                          \
    X(PARAM_DOUBTFUL, CONFIG, "doubtful parameter")                                                \
    X(PARAM_LOCAL, ENVIRONMENT, "parameter does not fit this host")                                \
    X(PROFILE, ENVIRONMENT, "unusable credentials profile")                                        \
    X(NOMEM, ENVIRONMENT, "out of memory")                                                         \
    X(SYSTEM, ENVIRONMENT, "system call failed")                                                   \
    X(NO_LINK, ENVIRONMENT, "no such network interface")                                           \
    X(TLS, ENVIRONMENT, "certificate not accepted")                                                \
    X(NO_CREDENTIALS, AUTH, "no credentials")                                                      \
    X(CREDENTIALS, AUTH, "credentials refused")                                                    \
    X(CLOCK_SKEW, AUTH, "clock is wrong")                                                          \
    X(IMDS_DISABLED, AUTH, "instance metadata service refuses")                                    \
    X(DENIED, DENIED, "not authorised")                                                            \
    X(NOT_FOUND, NOT_FOUND, "not found")                                                           \
    X(CONFLICT, CONFLICT, "state forbids the call")                                                \
    X(REJECTED, CONFLICT, "request rejected")                                                      \
    X(THROTTLED, THROTTLED, "throttled")                                                           \
    X(RESOLVE, TRANSIENT, "cannot resolve")                                                        \
    X(CONNECT, TRANSIENT, "cannot connect")                                                        \
    X(TIMEOUT, TRANSIENT, "no answer in time")                                                     \
    X(NETWORK, TRANSIENT, "connection broke")                                                      \
    X(PROXY, TRANSIENT, "proxy does not answer")                                                   \
    X(SERVICE, TRANSIENT, "service fault")                                                         \
    X(UNCERTAIN, UNCERTAIN, "answer to a write was lost")                                          \
    X(TOO_BIG, PROTOCOL, "answer too large to be valid")                                           \
    X(MALFORMED, PROTOCOL, "answer cannot be understood")                                          \
    X(DEADLINE, DEADLINE, "deadline reached")                                                      \
    X(CANCELLED, DEADLINE, "ended by a signal")                                                    \
    X(BUG, BUG, "internal error")

#define ERR_ENUM_ROW(name, class, text) ERR_##name,
enum err_code { ERR_NONE = 0, ERR_LIST(ERR_ENUM_ROW) ERR_CODE_END };

/* Make a call that returns 0 or -ERR_x. If it fails, return its error from the calling function. */
#define TRY(call)                                                                                  \
    do {                                                                                           \
        int try_rc_ = (call);                                                                      \
        if (try_rc_ < 0) {                                                                         \
            return try_rc_;                                                                        \
        }                                                                                          \
    } while (0)

constexpr int ERR_TEXT_MAX = 512;
constexpr int ERR_ADVICE_MAX = 768; /* enough for a command that contains a DNS name twice */
constexpr int ERR_DETAIL_MAX = 320;

/* Details of an error. A string is empty if its value is not known. */
struct err {
    int code;                /* -ERR_x; 0: no error */
    char text[ERR_TEXT_MAX]; /* message for people: what failed, on which object, and why */
    /* The remedy to suggest to the user. If it is "", message_advice() supplies a default. */
    char advice[ERR_ADVICE_MAX];
    char aws_code[64];   /* error code of the AWS service, such as UnauthorizedOperation */
    char request_id[64]; /* id of the request at the AWS service, for a support case */
    char action[96];     /* IAM action that was refused or failed, e.g. ec2:ReplaceRoute */
    /* The effect of the fault on clients. Set it after err_set(), which clears it. */
    enum clients clients;
    /* True if EC2's eventual consistency may be the cause. A start action then reads again. */
    bool may_be_stale;
};

/*! \brief The class of a return value, -ERR_x or 0. An unknown value belongs to ERR_CLASS_BUG. */
enum err_class err_class(int code);

/*! \brief The short text of a return value, -ERR_x or 0; static storage. */
const char *err_text(int code);

/*!
 * \brief Store an error in \p e, and return its code as a negative number
 *
 * The text is converted to one line of printable ASCII.
 *
 * \param[out] e     may be nullptr; all members except `code` and `text` are cleared
 * \param[in]  code  ERR_x, positive
 *
 * \return -code, so that a function can end with `return err_set(e, ERR_CONNECT, ...)`
 */
int err_set(struct err *e, enum err_code code, const char *format, ...) OCF_PRINTF(3, 4);

/*! \brief Store the error \p code, -ERR_x, with the text from err_text(). Returns \p code. */
int err_of(struct err *e, int code);

/*!
 * \brief Say what the user can do about the error in \p e. Returns e->code
 *
 * If an exit reason is too long, the error's text is shortened first, to leave room for the advice.
 * Unlike in err_set(), \p e must not be nullptr.
 */
int err_advise(struct err *e, const char *format, ...) OCF_PRINTF(2, 3);

/*!
 * \brief Append a detail in parentheses to the text of \p e. Returns e->code
 *
 * An exit reason that is too long loses its details, the last one first. The log keeps all of them.
 */
int err_add_detail(struct err *e, const char *format, ...) OCF_PRINTF(2, 3);

/*!
 * \brief Prepend a formatted string to the message in \p e, giving e.g. "rtb-1: text"
 *
 * \return e->code; -ERR_BUG if \p e is nullptr
 */
int err_prefix(struct err *e, const char *format, ...) OCF_PRINTF(2, 3);

#endif
