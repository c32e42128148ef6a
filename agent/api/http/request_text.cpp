// Finds invalid UTF-8 in a request. See request_text.hpp.
#include "agent/api/http/request_text.hpp"

#include <array>
#include <string_view>

#include "engine/base/percent_encoding.hpp"
#include "engine/base/text.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t shown_bytes_max = 64;

// The headers that the API reads, except those with a token. A token that is not UTF-8 is simply
// invalid, and no error may reveal its bytes.
constexpr std::array<std::string_view, 8> used_headers{"Accept-Encoding",
                                                       "Access-Control-Request-Headers",
                                                       "Access-Control-Request-Method",
                                                       "Host",
                                                       "Origin",
                                                       "Referer",
                                                       "Upgrade",
                                                       "User-Agent"};

std::string shown_text(std::string_view text) {
    return '"' + percent_encoded(text.substr(0, shown_bytes_max)) + '"';
}

std::string not_utf8(const std::string& part, std::string_view text) {
    const std::size_t at = first_invalid_utf8(text).value_or(0);
    return part + " is not UTF-8: its byte " + std::to_string(at + 1) + " is " +
           percent_encoded(text.substr(at, 1)) + "; encode the text as UTF-8";
}

// A file path may contain any bytes. It is passed to the node as bytes, and is never stored.
bool names_a_file(const io::HttpRequest& request, std::string_view parameter) {
    const auto& parts = request.segments;
    return parameter == "path" && parts.size() > 2 && parts[1] == "client" && parts[2] == "fs";
}

}  // namespace

std::optional<std::string> invalid_text_in(const io::HttpRequest& request) {
    for (const std::string& segment : request.segments) {
        if (!is_utf8(segment)) return not_utf8("the path segment " + shown_text(segment), segment);
    }
    for (const auto& [name, value] : request.query) {
        if (!is_utf8(name))
            return not_utf8("the name of the query parameter " + shown_text(name), name);
        if (!is_utf8(value) && !names_a_file(request, name))
            return not_utf8("the value of the query parameter " + shown_text(name), value);
    }
    for (const std::string_view name : used_headers) {
        const std::string* const value = io::find_header(request.headers, name);
        if (value != nullptr && !is_utf8(*value))
            return not_utf8("the header " + std::string{name}, *value);
    }
    return std::nullopt;
}

}  // namespace drover::agent
