// Creates libcurl handles that trust this machine's CA certificates.
#pragma once

#include <curl/curl.h>

#include "io/system_ca/system_ca.hpp"

namespace drover::io {

// Use this instead of curl_easy_init(), which knows only the paths of the machine that built
// libcurl.
[[nodiscard]] inline CURL* new_curl_handle() {
    CURL* const handle = ::curl_easy_init();
    ::curl_easy_setopt(handle, CURLOPT_CAINFO, system_ca_file());
    ::curl_easy_setopt(handle, CURLOPT_CAPATH, system_ca_directory());
    ::curl_easy_setopt(handle, CURLOPT_PROXY_CAINFO, system_ca_file());
    ::curl_easy_setopt(handle, CURLOPT_PROXY_CAPATH, system_ca_directory());
    // Only Windows has a native store.
    ::curl_easy_setopt(handle, CURLOPT_SSL_OPTIONS, long{CURLSSLOPT_NATIVE_CA});
    ::curl_easy_setopt(handle, CURLOPT_PROXY_SSL_OPTIONS, long{CURLSSLOPT_NATIVE_CA});
    const curl_ssl_ctx_callback prepare = [](CURL*, void* context, void*) {
        trust_fetched_roots(static_cast<ssl_ctx_st*>(context));
        return CURLE_OK;
    };
    if (fetches_root_certificates) ::curl_easy_setopt(handle, CURLOPT_SSL_CTX_FUNCTION, prepare);
    return handle;
}

}  // namespace drover::io
