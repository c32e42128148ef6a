// Heredocs, and the blanks around template pieces. Text inside a heredoc is taken as it stands:
// only
// `$${` and `%%{` are escapes. Each line of it is a piece of its own, which ends with its newline.
#include <algorithm>

#include "engine/base/strings.hpp"
#include "engine/hcl/parser.hpp"

namespace drover::hcl {
namespace {

constexpr std::string_view blanks = " \t\r\n";

// Where the line that holds nothing but the marker starts, counted from `text`; npos if there is
// none.
std::size_t find_marker_line(std::string_view text, std::string_view marker) {
    for (std::size_t at = 0; at <= text.size();) {
        const std::size_t next = std::min(text.find('\n', at), text.size());
        std::string_view line = trimmed_left(text.substr(at, next - at), " \t");
        line = line.substr(0, line.find_last_not_of(blanks) + 1);
        if (line == marker) return at;
        at = next + 1;
    }
    return std::string_view::npos;
}

}  // namespace

ExpressionPtr Parser::heredoc() {
    const Token open = take();
    const bool indented = open.text.starts_with("<<-");
    const std::string_view marker = open.text.substr(indented ? 3 : 2);
    const std::string_view line = lexer_.rest().substr(0, lexer_.rest().find('\n'));
    if (line.find_first_not_of(blanks) != std::string_view::npos) {
        fail(open.range, "text after the heredoc marker", "start the text on the next line");
    }
    lexer_.advance(std::min(line.size() + 1, lexer_.rest().size()));
    const std::size_t size = find_marker_line(lexer_.rest(), marker);
    if (size == std::string_view::npos) {
        fail(open.range, "heredoc is never closed",
             "end it with a line that holds only " + std::string{marker});
        return make(open.range, Literal{});
    }
    const std::size_t outer_end = lexer_.set_end(lexer_.position().byte + size);
    std::vector<TemplateItem> items = heredoc_items();
    lexer_.set_end(outer_end);
    const std::string_view last = lexer_.rest();
    lexer_.advance(std::min(last.find(marker), last.size() - marker.size()) + marker.size());
    last_end_ = lexer_.position();
    apply_strip_markers(items);
    if (indented) remove_common_indentation(items);
    return template_tree(std::move(items), Range{open.range.start, last_end_});
}

std::vector<TemplateItem> Parser::heredoc_items() {
    std::vector<TemplateItem> items;
    bool continues = false;  // the last item is a line that has not ended yet
    while (!error_ && !lexer_.at_end()) {
        const bool sequence =
            dialect_ == Dialect::hcl2 && (lexer_.starts_with("${") || lexer_.starts_with("%{"));
        if (!sequence && !continues) {
            TemplateItem line;
            line.range = Range{lexer_.position(), lexer_.position()};
            items.push_back(std::move(line));
        }
        if (template_sequence(items)) {
            continues = !sequence;
            continue;
        }
        const char c = lexer_.current();
        if (!lexer_.starts_with("\r\n")) items.back().text += c;
        continues = c != '\n';
        lexer_.advance();
    }
    return items;
}

// The least indented line decides; lines of blanks alone do not count and stay as they are. A piece
// that a strip marker has emptied has no newline any more: what follows it does not start a line.
void remove_common_indentation(std::vector<TemplateItem>& items) {
    std::size_t common = std::string::npos;
    std::vector<TemplateItem*> lines;
    bool starts_line = true;
    for (TemplateItem& item : items) {
        const bool literal = item.kind == TemplateItem::Kind::literal;
        const std::size_t indentation =
            std::min(item.text.find_first_not_of(blanks), item.text.size());
        const bool ends_line = literal && item.text.ends_with('\n');
        const bool blank = ends_line && indentation == item.text.size();
        if (starts_line && !blank) {
            common = std::min(common, literal ? indentation : 0);
            if (literal) lines.push_back(&item);
        }
        starts_line = ends_line;
    }
    for (TemplateItem* line : lines) line->text.erase(0, common);
}

// A marker removes all blanks of the piece beside it: in a heredoc that is at most the rest of the
// line, its newline included.
void apply_strip_markers(std::vector<TemplateItem>& items) {
    for (std::size_t i = 0; i < items.size(); ++i) {
        if (items[i].kind == TemplateItem::Kind::literal) continue;
        if (items[i].strip_before && i > 0 && items[i - 1].kind == TemplateItem::Kind::literal) {
            std::string& text = items[i - 1].text;
            text.erase(text.find_last_not_of(blanks) + 1);
        }
        if (items[i].strip_after && i + 1 < items.size() &&
            items[i + 1].kind == TemplateItem::Kind::literal) {
            std::string& text = items[i + 1].text;
            text.erase(0, std::min(text.find_first_not_of(blanks), text.size()));
        }
    }
}

}  // namespace drover::hcl
