#include "io/net/host_name.hpp"

#include <algorithm>

#include "engine/base/strings.hpp"

namespace drover::io {
namespace {

constexpr std::size_t label_bytes_max = 63, host_name_bytes_max = 253;

}  // namespace

std::optional<HostName> parse_host_name(std::string_view text) {
    if (text.ends_with('.')) text.remove_suffix(1);
    if (text.size() > host_name_bytes_max) return std::nullopt;
    HostName labels(1);
    for (const char c : ascii_lower(text)) {
        if (c == '.') {
            labels.emplace_back();
        } else if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_') {
            labels.back() += c;
        } else {
            return std::nullopt;
        }
    }
    const auto is_bad = [](const auto& one) { return one.empty() || one.size() > label_bytes_max; };
    if (std::ranges::any_of(labels, is_bad)) return std::nullopt;
    return labels;
}

}  // namespace drover::io
