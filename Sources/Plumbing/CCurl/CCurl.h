#pragma once
#include <curl/curl.h>

/// libcurl's variadic calls with fixed argument types; Swift imports no variadic function.
static inline CURLcode ccurl_set_long(CURL *handle, CURLoption option, long value) {
    return curl_easy_setopt(handle, option, value);
}
static inline CURLcode ccurl_set_offset(CURL *handle, CURLoption option, curl_off_t value) {
    return curl_easy_setopt(handle, option, value);
}
static inline CURLcode ccurl_set_string(CURL *handle, CURLoption option, const char *value) {
    return curl_easy_setopt(handle, option, value);
}
static inline CURLcode ccurl_set_pointer(CURL *handle, CURLoption option, void *value) {
    return curl_easy_setopt(handle, option, value);
}
static inline CURLcode ccurl_set_list(CURL *handle, CURLoption option, struct curl_slist *value) {
    return curl_easy_setopt(handle, option, value);
}
/// libcurl keeps a copy of the bytes.
static inline CURLcode ccurl_set_blob(CURL *handle, CURLoption option, const void *bytes, size_t length) {
    struct curl_blob blob = {(void *)bytes, length, CURL_BLOB_COPY};
    return curl_easy_setopt(handle, option, &blob);
}
/// Trusts the certificate authorities of this system. libcurl knows only the file of the system that it was built for,
/// and Berth's archive takes it to others: these are the files of Debian and Alpine, of Red Hat, and of SUSE.
static inline void ccurl_trust_system(CURL *handle) {
    const char *paths[] = {
        "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/ca-bundle.pem"};
    for (size_t index = 0; index < sizeof paths / sizeof *paths; index++) {
        FILE *file = fopen(paths[index], "re");
        if (!file) continue;
        fclose(file);
        curl_easy_setopt(handle, CURLOPT_CAINFO, paths[index]);
        return;
    }
}
typedef size_t (*ccurl_data_function)(char *bytes, size_t size, size_t count, void *context);
static inline CURLcode ccurl_set_function(CURL *handle, CURLoption option, ccurl_data_function function) {
    return curl_easy_setopt(handle, option, function);
}
typedef int (*ccurl_request_function)(void *context, char *remote, char *local, int remote_port, int local_port);
/// Called whenever the request is about to be sent.
static inline CURLcode ccurl_set_request_function(CURL *handle, ccurl_request_function function) {
    return curl_easy_setopt(handle, CURLOPT_PREREQFUNCTION, function);
}
typedef int (*ccurl_log_function)(CURL *handle, curl_infotype kind, char *bytes, size_t count, void *context);
static inline CURLcode ccurl_set_log_function(CURL *handle, ccurl_log_function function) {
    return curl_easy_setopt(handle, CURLOPT_DEBUGFUNCTION, function);
}
static inline long ccurl_response_status(CURL *handle) {
    long status = 0;
    curl_easy_getinfo(handle, CURLINFO_RESPONSE_CODE, &status);
    return status;
}
/// The transfer that a message says has ended, or null for other messages.
static inline CURL *ccurl_finished(const CURLMsg *message, CURLcode *result) {
    if (message->msg != CURLMSG_DONE) return 0;
    *result = message->data.result;
    return message->easy_handle;
}
static inline CURLMcode ccurl_multi_set_long(CURLM *multi, CURLMoption option, long value) {
    return curl_multi_setopt(multi, option, value);
}
static const size_t ccurl_write_pause = CURL_WRITEFUNC_PAUSE;
