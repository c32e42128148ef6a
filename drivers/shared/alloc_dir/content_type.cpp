#include "drivers/shared/alloc_dir/content_type.hpp"

#include <algorithm>
#include <utility>

namespace drover::drivers {
namespace {

constexpr std::pair<std::string_view, std::string_view> of_endings[]{
    {".css", "text/css; charset=utf-8"},
    {".gif", "image/gif"},
    {".gz", "application/gzip"},
    {".htm", "text/html; charset=utf-8"},
    {".html", "text/html; charset=utf-8"},
    {".jpeg", "image/jpeg"},
    {".jpg", "image/jpeg"},
    {".js", "text/javascript; charset=utf-8"},
    {".json", "application/json"},
    {".pdf", "application/pdf"},
    {".png", "image/png"},
    {".svg", "image/svg+xml"},
    {".wasm", "application/wasm"},
    {".xml", "text/xml; charset=utf-8"},
    {".zip", "application/zip"}};

constexpr std::pair<std::string_view, std::string_view> of_beginnings[]{
    {"\x1f\x8b", "application/gzip"},
    {"\x89PNG\r\n", "image/png"},
    {"%PDF-", "application/pdf"},
    {"PK\x03\x04", "application/zip"}};

bool is_binary(char one) {
    const auto byte = static_cast<unsigned char>(one);
    return byte < 0x20 && one != '\t' && one != '\n' && one != '\r' && one != '\f' && one != '\x1b';
}

}  // namespace

std::string content_type_of(std::string_view name, std::string_view beginning) {
    for (const auto& [ending, type] : of_endings) {
        if (name.ends_with(ending)) return std::string{type};
    }
    for (const auto& [start, type] : of_beginnings) {
        if (beginning.starts_with(start)) return std::string{type};
    }
    return std::any_of(beginning.begin(), beginning.end(), is_binary) ? "application/octet-stream"
                                                                      : "text/plain; charset=utf-8";
}

}  // namespace drover::drivers
