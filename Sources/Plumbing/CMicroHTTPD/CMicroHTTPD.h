#pragma once
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <microhttpd.h>

// libmicrohttpd's variadic calls with fixed argument types, because Swift imports no variadic function.

struct cmhd_options {
    int listening_socket;
    unsigned connection_limit;
    unsigned idle_seconds;
    size_t connection_memory_bytes;
    /// PEM text that outlives the daemon. Null without TLS, and `authorities` also without client certificates.
    const char *certificates, *key, *authorities;
    /// The first argument of each callback.
    void *context;
    MHD_NotifyConnectionCallback on_connection;
    /// Returns the request's own context, which the next two callbacks get.
    void *(*on_request_line)(void *context, const char *target, struct MHD_Connection *connection);
    MHD_AccessHandlerCallback on_request_data;
    MHD_RequestCompletedCallback on_request_end;
};

/// Starts a daemon with one thread of its own, which makes all callbacks. Returns null on failure.
static inline struct MHD_Daemon *cmhd_start(struct cmhd_options options) {
    struct MHD_OptionItem tls[5] = {{MHD_OPTION_END, 0, NULL}};
    unsigned flags = MHD_USE_POLL_INTERNAL_THREAD | MHD_ALLOW_SUSPEND_RESUME;
    if (options.certificates) {
        flags |= MHD_USE_TLS;
        tls[0] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_MEM_CERT, 0, (void *)options.certificates};
        tls[1] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_MEM_KEY, 0, (void *)options.key};
        tls[2] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_PRIORITIES, 0, (void *)"NORMAL:-VERS-TLS1.0:-VERS-TLS1.1"};
        if (options.authorities) {
            tls[3] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_MEM_TRUST, 0, (void *)options.authorities};
        }
    }
    return MHD_start_daemon(
        flags, 0, NULL, NULL, options.on_request_data, options.context,
        MHD_OPTION_LISTEN_SOCKET, options.listening_socket,
        MHD_OPTION_CONNECTION_LIMIT, options.connection_limit,
        MHD_OPTION_CONNECTION_TIMEOUT, options.idle_seconds,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT, options.connection_memory_bytes,
        MHD_OPTION_NOTIFY_CONNECTION, options.on_connection, options.context,
        MHD_OPTION_URI_LOG_CALLBACK, options.on_request_line, options.context,
        MHD_OPTION_NOTIFY_COMPLETED, options.on_request_end, options.context,
        MHD_OPTION_ARRAY, tls, MHD_OPTION_END);
}

/// Null without TLS.
static inline gnutls_session_t cmhd_tls_session(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_GNUTLS_SESSION);
    return info ? (gnutls_session_t)info->tls_session : NULL;
}

/// The size of the request line and the headers.
static inline size_t cmhd_header_bytes(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);
    return info ? info->header_size : 0;
}

static inline int cmhd_socket(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    return info ? info->connect_fd : -1;
}

// Macros that Swift cannot import.
static const uint64_t cmhd_size_unknown = MHD_SIZE_UNKNOWN;
static const ssize_t cmhd_end_of_stream = MHD_CONTENT_READER_END_OF_STREAM;
static const ssize_t cmhd_end_with_error = MHD_CONTENT_READER_END_WITH_ERROR;
/// Linux's `POLLRDHUP`, which the C library declares only with `_GNU_SOURCE`.
static const short cmhd_poll_peer_closed = 0x2000;

// Constants whose Swift names depend on the attributes that a version of the library gives its enums.
static const enum MHD_Result cmhd_yes = MHD_YES, cmhd_no = MHD_NO;
static const enum MHD_ValueKind cmhd_header_kind = MHD_HEADER_KIND;
static const enum MHD_ResponseMemoryMode cmhd_must_copy = MHD_RESPMEM_MUST_COPY;
static const enum MHD_ConnectionNotificationCode cmhd_connection_started = MHD_CONNECTION_NOTIFY_STARTED;
