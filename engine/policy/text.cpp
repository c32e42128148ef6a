// See text.hpp. The parsers in engine/hcl check the syntax and limit the nesting depth,
// which bounds the recursion here.
#include "engine/policy/text.hpp"

#include <string_view>
#include <utility>
#include <variant>

#include "engine/hcl/hcl.hpp"
#include "engine/hcl/lexer.hpp"
#include "engine/policy/policy.hpp"

namespace drover::acl {
namespace {

constexpr hcl::ParseLimits limits{
    .source_size_max = policy_size_max, .block_depth_max = 8, .expression_depth_max = 16};

Entry section(const hcl::Range& range) {
    Entry entry;
    entry.kind = Entry::Kind::section;
    entry.range = range;
    return entry;
}

Entry under(std::string name, const hcl::Range& name_range, Entry entry) {
    entry.name = std::move(name);
    entry.name_range = name_range;
    return entry;
}

// ---- HCL

// Returns an empty string for a computed key, which is never valid in a policy.
std::string key_of(const hcl::Expression& key) {
    const auto* literal = std::get_if<hcl::Literal>(&key.node);
    return literal != nullptr ? hcl::to_string(literal->value).value_or("") : "";
}

Entry entry_of(const hcl::Expression& expression) {
    Entry entry = section(expression.range);
    if (const auto* object = std::get_if<hcl::ObjectConstructor>(&expression.node)) {
        for (const auto& [key, value] : object->items) {
            entry.entries.push_back(under(key_of(*key), key->range, entry_of(*value)));
        }
        return entry;
    }
    entry.kind = Entry::Kind::other;
    if (const auto* list = std::get_if<hcl::TupleConstructor>(&expression.node)) {
        entry.kind = Entry::Kind::list;
        for (const auto& one : list->items) entry.entries.push_back(entry_of(*one));
    } else if (const auto* literal = std::get_if<hcl::Literal>(&expression.node);
               literal != nullptr && literal->value.is_string()) {
        entry.kind = Entry::Kind::text;
        entry.text = literal->value.as_string();
    }
    return entry;
}

Entry entry_of(const hcl::Body& body, const hcl::Range& range) {
    Entry top = section(range);
    for (const hcl::Attribute& attribute : body.attributes) {
        top.entries.push_back(
            under(attribute.name, attribute.name_range, entry_of(*attribute.value)));
    }
    for (const hcl::Block& block : body.blocks) {
        // Each label wraps the body in one more section.
        Entry content = entry_of(block.body, block.type_range);
        for (auto label = block.labels.rbegin(); label != block.labels.rend(); ++label) {
            Entry around = section(label->range);
            around.entries.push_back(under(label->text, label->range, std::move(content)));
            content = std::move(around);
        }
        content.labels = block.labels.size();
        top.entries.push_back(under(block.type, block.type_range, std::move(content)));
    }
    return top;
}

// ---- JSON

// Rescans a text that hcl::parse_json has accepted, to recover source positions and duplicate
// members (the parsed value keeps only the last duplicate).
class JsonWalk {
public:
    explicit JsonWalk(std::string_view text) : at_{text} {}

    Entry entry() {
        skip_blanks();
        Entry entry;
        entry.range.start = at_.position();
        if (take('{')) {
            entry.kind = Entry::Kind::section;
            for (; !take('}') && !at_.at_end(); take(',')) entry.entries.push_back(member());
        } else if (take('[')) {
            entry.kind = Entry::Kind::list;
            for (; !take(']') && !at_.at_end(); take(',')) entry.entries.push_back(this->entry());
        } else if (at_.starts_with("\"")) {
            entry.kind = Entry::Kind::text;
            entry.text = string();
        } else {
            while (!at_.at_end() && !is_one_of(",]} \t\r\n")) at_.advance();
        }
        entry.range.end = at_.position();
        return entry;
    }

private:
    Entry member() {
        skip_blanks();
        const hcl::Position start = at_.position();
        std::string name = string();
        const hcl::Range range{start, at_.position()};
        take(':');
        return under(std::move(name), range, entry());
    }

    std::string string() {
        const std::string_view rest = at_.rest();
        std::size_t end = 1;
        while (end < rest.size() && rest[end] != '"') end += rest[end] == '\\' ? 2 : 1;
        const auto value = hcl::parse_json(rest.substr(0, end + 1), {});
        at_.advance(end + 1);
        return value && value->is_string() ? value->as_string() : std::string{};
    }

    [[nodiscard]] bool is_one_of(std::string_view letters) const {
        return letters.contains(at_.current());
    }
    void skip_blanks() {
        while (!at_.at_end() && is_one_of(" \t\r\n")) at_.advance();
    }
    bool take(char expected) {
        skip_blanks();
        if (at_.at_end() || at_.current() != expected) return false;
        at_.advance();
        return true;
    }

    hcl::Lexer at_;
};

}  // namespace

hcl::Outcome<Entry> read_text(const hcl::SourceText& source) {
    const std::size_t first = source.text.find_first_not_of(" \t\r\n");
    if (first == std::string::npos || source.text[first] != '{') {
        const auto file = hcl::parse(source.text, source.name, hcl::Dialect::config, limits);
        if (!file) return tl::unexpected{file.error()};
        return entry_of(file->body, {});
    }
    if (source.text.size() > policy_size_max) {
        return tl::unexpected{hcl::Diagnostics{
            hcl::diagnose(source, {}, "text is too large", "at most 1 MiB is accepted")}};
    }
    if (const auto json = hcl::parse_json(source.text, source.name); !json) {
        return tl::unexpected{json.error()};
    }
    return JsonWalk{source.text}.entry();
}

}  // namespace drover::acl
