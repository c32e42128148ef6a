// Implements lexer.hpp.
#include "agent/go_template/lexer.hpp"

#include <algorithm>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/go_template.hpp"
#include "engine/base/text.hpp"

namespace drover::agent::go_template {

std::size_t end_of_quoted(std::string_view text, std::size_t at) {
    const char quote = text[at];
    for (++at; at < text.size(); ++at) {
        if (text[at] == '\\' && quote != '`')
            ++at;
        else if (text[at] == quote)
            return at + 1;
    }
    refuse("a string is not closed: " + std::string{cut_text(text, 100)});
}

namespace {

class Cutter {
public:
    Cutter(std::string_view text, std::string_view left, std::string_view right)
        : whole_{text}, left_{left}, right_{right} {}

    std::vector<Piece> all() {
        std::string_view rest = whole_;
        for (bool trims = false;;) {
            const std::size_t open = rest.find(left_);
            std::string_view plain = rest.substr(0, open);
            if (trims) plain = trimmed_left(plain);
            const std::size_t at =
                static_cast<std::size_t>(rest.data() - whole_.data()) + std::min(open, rest.size());
            rest.remove_prefix(open == std::string_view::npos ? rest.size() : open + left_.size());
            if (rest.size() > 1 && rest[0] == '-' && is_space(rest[1])) {
                plain = trimmed_right(plain);
                rest.remove_prefix(1);
            }
            spend_memory(2 * sizeof(Piece));
            if (!plain.empty()) pieces_.push_back({plain, false});
            if (open == std::string_view::npos) return std::move(pieces_);
            trims = action(rest, at);
        }
    }

private:
    // Consumes one action from `rest`. Returns true if the action ends with the trim marker "-".
    bool action(std::string_view& rest, std::size_t at) {
        const bool comment = trimmed_left(rest).starts_with("/*");
        const std::size_t close = comment ? end_of_comment(rest) : end_of_action(rest);
        std::string_view inner = rest.substr(0, close);
        rest.remove_prefix(close + right_.size());
        const bool trims =
            inner.size() > 1 && inner.back() == '-' && is_space(inner[inner.size() - 2]);
        if (trims) inner.remove_suffix(1);
        const std::size_t end = static_cast<std::size_t>(rest.data() - whole_.data());
        if (!comment) pieces_.push_back({trimmed(inner), true, place(at, end)});
        return trims;
    }

    [[nodiscard]] std::size_t end_of_comment(std::string_view text) const {
        const std::size_t closed = text.find("*/", text.find("/*") + 2);
        const std::size_t end =
            closed == std::string_view::npos ? closed : text.find(right_, closed + 2);
        if (end == std::string_view::npos) refuse("a comment is not closed by */" + right());
        const std::string_view between = trimmed_left(text.substr(closed + 2, end - closed - 2));
        if (!between.empty() && between != "-")
            refuse("a comment must be alone in its action: " +
                   std::string{cut_text(text.substr(0, end), 100)});
        return end;
    }

    [[nodiscard]] std::size_t end_of_action(std::string_view text) const {
        for (std::size_t at = 0; at < text.size();) {
            if (text.substr(at).starts_with(right_)) return at;
            const bool quoted = text[at] == '"' || text[at] == '`' || text[at] == '\'';
            at = quoted ? end_of_quoted(text, at) : at + 1;
        }
        refuse("an action is not closed by " + right() + ": " + std::string{left_} +
               std::string{cut_text(text, 100)});
    }

    [[nodiscard]] std::string right() const { return std::string{right_}; }

    // Returns an action's source for error messages, with its line number in a multi-line template.
    [[nodiscard]] std::string place(std::size_t begin, std::size_t end) {
        constexpr std::size_t shown_max = 300;
        std::string action{cut_text(whole_.substr(begin, end - begin), shown_max)};
        if (action.size() < end - begin) action += "...";
        if (!has_lines_) return action;
        line_ += static_cast<std::size_t>(
            std::ranges::count(whole_.substr(counted_, begin - counted_), '\n'));
        counted_ = begin;
        return "line " + std::to_string(line_) + ": " + action;
    }

    std::string_view whole_, left_, right_;
    bool has_lines_{whole_.contains('\n')};
    std::size_t line_ = 1, counted_ = 0;
    std::vector<Piece> pieces_;
};

}  // namespace

std::vector<Piece> pieces_of(std::string_view text, std::string_view left, std::string_view right) {
    constexpr std::size_t delimiter_max = 256;
    if (std::max(left.size(), right.size()) > delimiter_max)
        refuse("a delimiter is longer than 256 bytes; choose a shorter one");
    return Cutter{text, left, right}.all();
}

}  // namespace drover::agent::go_template
