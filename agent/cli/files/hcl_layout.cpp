// Implements hcl_layout.hpp.
#include "agent/cli/files/hcl_layout.hpp"

#include <algorithm>
#include <vector>

#include "engine/hcl/hcl.hpp"
#include "engine/hcl/lexer.hpp"

namespace drover::agent::cli {
namespace {

using hcl::TokenKind;

// The lexer has no token kind for comments, so the formatter reuses this kind for them.
constexpr TokenKind comment_kind = TokenKind::unclosed_comment;

// A token. A whole string, heredoc or comment counts as one token.
struct Word {
    TokenKind kind;
    std::string_view text;
    friend bool operator==(const Word&, const Word&) = default;
};

struct SourceLine {
    std::vector<Word> words;
    std::string_view end;  // "\n", "\r\n", or empty at the end of the file
    friend bool operator==(const SourceLine&, const SourceLine&) = default;
};

int nesting_of(const Word& word) {
    using enum TokenKind;
    if (word.kind == open_brace || word.kind == open_bracket || word.kind == open_paren) return 1;
    return word.kind == close_brace || word.kind == close_bracket || word.kind == close_paren ? -1
                                                                                              : 0;
}

// Splits the source into lines of tokens. The parser must have accepted the source, so that the
// parser's nesting limit also bounds the recursion here.
class LineReader {
public:
    LineReader(std::string_view source, hcl::Dialect dialect) : lexer_{source}, dialect_{dialect} {}

    std::vector<SourceLine> read() {
        std::vector<SourceLine> lines(1);
        while (true) {
            const std::size_t from = lexer_.position().byte;
            const hcl::Token token = next();
            const std::string_view gap = lexer_.between(from, token.range.start.byte);
            const bool is_crlf = token.kind == TokenKind::newline && gap.ends_with('\r');
            add_comments(gap.substr(0, gap.size() - (is_crlf ? 1 : 0)), lines.back());
            if (token.kind == TokenKind::end) return lines;
            if (token.kind == TokenKind::newline) {
                lines.back().end = is_crlf ? "\r\n" : "\n";
                lines.emplace_back();
                continue;
            }
            lines.back().words.push_back(
                {token.kind, lexer_.between(token.range.start.byte, lexer_.position().byte)});
        }
    }

private:
    hcl::Token next() {
        const hcl::Token token = lexer_.next();
        if (token.kind == TokenKind::quote) skip_string();
        if (token.kind == TokenKind::heredoc)
            skip_heredoc(token.text.substr(token.text.starts_with("<<-") ? 3 : 2));
        return token;
    }

    void skip_string() {
        const bool has_templates = dialect_ == hcl::Dialect::hcl2;
        while (!lexer_.at_end() && lexer_.current() != '"') {
            if (has_templates && (lexer_.starts_with("$${") || lexer_.starts_with("%%{"))) {
                lexer_.advance(3);
            } else if (has_templates && (lexer_.starts_with("${") || lexer_.starts_with("%{"))) {
                lexer_.advance(2);
                for (int depth = 1; depth > 0 && !lexer_.at_end();)
                    depth += nesting_of({next().kind, {}});
            } else {
                lexer_.advance(lexer_.current() == '\\' ? 2 : 1);
            }
        }
        lexer_.advance();
    }

    void skip_heredoc(std::string_view marker) {
        while (!lexer_.at_end()) {
            lexer_.advance(std::min(lexer_.rest().find('\n'), lexer_.rest().size()) + 1);
            const std::string_view line = lexer_.rest().substr(0, lexer_.rest().find('\n'));
            const std::size_t first = line.find_first_not_of(" \t");
            const std::size_t last = line.find_last_not_of(" \t\r");
            if (last != std::string_view::npos && line.substr(first, last + 1 - first) == marker)
                return lexer_.advance(last + 1);
        }
    }

    static void add_comments(std::string_view gap, SourceLine& line) {
        while (true) {
            gap.remove_prefix(std::min(gap.find_first_not_of(" \t"), gap.size()));
            if (gap.empty()) return;
            const std::size_t size = gap.starts_with("/*") ? gap.find("*/", 2) + 2 : gap.size();
            line.words.push_back({comment_kind, gap.substr(0, size)});
            gap.remove_prefix(size);
        }
    }

    hcl::Lexer lexer_;
    const hcl::Dialect dialect_;
};

bool ends_value(const Word& word) {
    using enum TokenKind;
    return word.kind == identifier || word.kind == number || word.kind == quote ||
           nesting_of(word) < 0;
}

bool has_space_before(const std::vector<Word>& words, std::size_t i) {
    using enum TokenKind;
    const Word &left = words[i - 1], &right = words[i];
    const Word* const earlier = i > 1 ? &words[i - 2] : nullptr;
    if (left.kind == identifier && right.kind == open_paren) return false;
    // Keep the space in `a.0 .1`. Without it, the two indexes would be lexed as the number 0.1.
    if (right.kind == dot)
        return left.kind == number && i + 1 < words.size() && words[i + 1].kind == number;
    if (left.kind == dot || right.kind == comma || right.kind == ellipsis) return false;
    if (left.kind == comma) return true;
    if (left.text == "in" && earlier != nullptr && earlier->kind == identifier) return true;
    if (right.kind == open_bracket && ends_value(left)) return false;
    if (left.kind == bang) return false;
    if (left.kind == minus) return earlier != nullptr && ends_value(*earlier);
    if (left.kind == open_brace || right.kind == close_brace)
        return left.kind != open_brace || right.kind != close_brace;
    return nesting_of(left) <= 0 && nesting_of(right) >= 0;
}

// A line split into three columns: the text before `=`, the text from `=` on, and the comment.
struct Cells {
    std::string lead, assignment, comment;
};

// Returns the index of the `=` to align, or `words.size()` if the line has no single-line
// assignment.
std::size_t aligned_sign(const std::vector<Word>& words) {
    const auto sign = std::ranges::find(words, TokenKind::assign, &Word::kind);
    int open = 0;
    for (auto word = sign; word != words.end(); ++word) open += nesting_of(*word);
    const bool is_aligned = open == 0 && sign != words.begin();
    return is_aligned ? static_cast<std::size_t>(sign - words.begin()) : words.size();
}

// Returns the line's indentation level and updates `levels`, which counts the unclosed brackets of
// each earlier line. A line adds at most one level, however many brackets it opens.
std::size_t level_of(const SourceLine& line, std::vector<int>& levels) {
    int open = 0;
    for (const Word& word : line.words) open += nesting_of(word);
    if (open > 0) {
        levels.push_back(open);
        return levels.size() - 1;
    }
    while (open < 0 && !levels.empty()) {
        const int closed = std::min(-open, levels.back());
        open += closed;
        levels.back() -= closed;
        if (levels.back() == 0) levels.pop_back();
    }
    return levels.size();
}

Cells cells_of(const SourceLine& line, std::size_t level) {
    Cells cells;
    const std::vector<Word>& words = line.words;
    if (words.empty()) return cells;
    const bool has_comment = words.size() > 1 && words.back().kind == comment_kind;
    if (has_comment) cells.comment = words.back().text;
    cells.lead.assign(2 * level, ' ');
    const std::size_t sign = aligned_sign(words);
    for (std::size_t i = 0; i < words.size() - (has_comment ? 1 : 0); ++i) {
        std::string& cell = i < sign ? cells.lead : cells.assignment;
        if (i != 0 && i != sign && has_space_before(words, i)) cell += ' ';
        cell += words[i].text;
    }
    return cells;
}

std::size_t width_of_last_line(std::string_view cell) {
    cell.remove_prefix(cell.rfind('\n') + 1);
    return static_cast<std::size_t>(std::ranges::count_if(
        cell, [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; }));
}

// Appends `column` to each line's lead, aligned across consecutive lines that have this column.
void append_aligned(std::vector<Cells>& lines, std::string Cells::* column) {
    // Limit the padding, so that one very long line cannot inflate thousands of other lines.
    constexpr std::size_t width_max = 400;
    for (std::size_t first = 0; first < lines.size();) {
        std::size_t end = first, widest = 0;
        for (; end < lines.size() && !(lines[end].*column).empty(); ++end)
            widest = std::max(widest, std::min(width_of_last_line(lines[end].lead), width_max));
        for (; first < end; ++first) {
            Cells& line = lines[first];
            line.lead.append(widest - std::min(widest, width_of_last_line(line.lead)) + 1, ' ');
            line.lead += line.*column;
        }
        first = end + 1;
    }
}

std::string laid_out(const std::vector<SourceLine>& lines) {
    std::vector<Cells> cells;
    std::vector<int> levels;
    for (const SourceLine& line : lines) cells.push_back(cells_of(line, level_of(line, levels)));
    append_aligned(cells, &Cells::assignment);
    append_aligned(cells, &Cells::comment);
    std::string out;
    for (std::size_t i = 0; i < lines.size(); ++i) out.append(cells[i].lead).append(lines[i].end);
    return out;
}

}  // namespace

Result<std::string> lay_out_hcl(std::string_view source, const std::string& filename) {
    auto dialect = hcl::Dialect::hcl2;
    if (const auto as_job = hcl::parse(source, filename, dialect); !as_job) {
        dialect = hcl::Dialect::config;
        if (!hcl::parse(source, filename, dialect))
            return fail(Errc::invalid_argument, hcl::to_text(as_job.error()));
    }
    const std::vector<SourceLine> lines = LineReader{source, dialect}.read();
    constexpr std::string_view mark = "\xEF\xBB\xBF";
    std::string out = std::string{source.starts_with(mark) ? mark : ""} + laid_out(lines);
    // The result overwrites a user's file, so verify that it still parses to the same tokens.
    if (!hcl::parse(out, filename, dialect) || LineReader{out, dialect}.read() != lines)
        return fail(Errc::internal, filename + ": formatting would change its meaning");
    return out;
}

}  // namespace drover::agent::cli
