#include "agent/cli/allocations/tail.hpp"

namespace drover::agent::cli {
namespace {

constexpr std::int64_t default_lines = 10;
constexpr std::int64_t window_bytes_max = std::int64_t{128} << 20;

Result<std::int64_t> count_in(const Flags& flags, const char* flag, std::int64_t absent) {
    const std::string* const given = flags.value(flag);
    if (given == nullptr) return absent;
    if (const auto count = parse_count(*given)) return *count;
    return fail(Errc::invalid_argument,
                std::string{"-"} + flag + " must be a number of 0 or more, not \"" + *given + "\"");
}

// Returns nothing if the first of the lines may begin before the text.
std::optional<std::int64_t> size_of_last_lines(std::string_view text, std::int64_t lines) {
    std::size_t at = text.size() - (text.ends_with('\n') ? 1 : 0);
    for (; lines > 0; --lines) {
        at = text.substr(0, at).rfind('\n');
        if (at == std::string_view::npos) return std::nullopt;
    }
    return std::ssize(text.substr(at + 1));
}

}  // namespace

bool has_tail_flag(const Flags& flags) {
    return flags.on("tail") || flags.value("n") != nullptr || flags.value("c") != nullptr;
}

Result<std::optional<std::int64_t>> tail_bytes(const Flags& flags, const ReadEnd& read) {
    if (!has_tail_flag(flags)) return std::optional<std::int64_t>{};
    const auto lines = count_in(flags, "n", default_lines), bytes = count_in(flags, "c", -1);
    if (!lines || !bytes) return tl::unexpected{(lines ? bytes : lines).error()};
    if (*bytes >= 0) return *bytes;
    if (*lines == 0) return *lines;
    for (std::int64_t window = 4096;; window *= 8) {
        std::string text;
        const auto done = read(window, [&](std::string_view piece) {
            text += piece;
            return true;
        });
        if (!done) return tl::unexpected{done.error()};
        if (const auto size = size_of_last_lines(text, *lines)) return size;
        if (std::ssize(text) < window || window >= window_bytes_max) return std::ssize(text);
    }
}

}  // namespace drover::agent::cli
