#include "io/curl/curl_request.hpp"

#include <memory>

namespace drover::io {

Url Url::of(const std::string& text) {
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url{::curl_url(), ::curl_url_cleanup};
    if (::curl_url_set(url.get(), CURLUPART_URL, text.c_str(), CURLU_PATH_AS_IS) != CURLUE_OK)
        return {};
    const auto part = [&](CURLUPart which) {
        char* found = nullptr;
        (void)::curl_url_get(url.get(), which, &found, CURLU_DEFAULT_PORT);
        std::string copy = found == nullptr ? "" : found;
        ::curl_free(found);
        return copy;
    };
    return {part(CURLUPART_SCHEME), part(CURLUPART_HOST), part(CURLUPART_PORT),
            part(CURLUPART_PATH)};
}

}  // namespace drover::io
