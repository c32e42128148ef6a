// See redaction.hpp. A message may contain a value truncated, escaped or in another letter case, so
// the search covers fragments of several spellings.
#include "engine/templates/redaction.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <string_view>
#include <vector>

#include "engine/base/percent_encoding.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"

namespace drover::templates {
namespace {

constexpr std::size_t fragment_bytes = 8;
constexpr std::size_t redacted_message_max = 16UL << 10U;

bool is_public_name(std::string_view name) {
    if (name.starts_with("attr.") || name.starts_with("node.") || name.starts_with("meta.connect."))
        return true;
    return name.starts_with("NOMAD_") && !name.starts_with("NOMAD_META_") &&
           !name.starts_with("NOMAD_TOKEN");
}

void add_references(std::string_view text, std::set<std::string>& references) {
    for (std::size_t open = text.find("${"); open != std::string_view::npos;) {
        const std::size_t close = text.find('}', open);
        if (close == std::string_view::npos) return;
        const bool is_escaped = open > 0 && text[open - 1] == '$';
        if (!is_escaped) references.emplace(text.substr(open, close + 1 - open));
        open = text.find("${", is_escaped ? open + 2 : close);
    }
}

void add_references(const schema::Value& value, std::set<std::string>& references) {
    add_references(value.text(), references);
    for (const auto& item : value.list().items()) add_references(item, references);
    for (const auto& field : value.object().fields()) add_references(field.value(), references);
}

std::set<std::string> references_in(const schema::Task& task) {
    std::set<std::string> all;
    add_references(task.user(), all);
    for (const auto& pair : task.config()) add_references(pair.value(), all);
    for (const auto& one : task.templates()) {
        add_references(one.source_path(), all);
        add_references(one.dest_path(), all);
    }
    for (const auto& one : task.artifacts()) {
        add_references(one.getter_source(), all);
        add_references(one.relative_dest(), all);
        for (const auto& pair : one.getter_options()) add_references(pair.value(), all);
        for (const auto& pair : one.getter_headers()) add_references(pair.value(), all);
    }
    for (const auto& one : task.volume_mounts()) add_references(one.destination(), all);
    return all;
}

bool is_word_byte(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; }

// Returns the value in lower case and in four spellings: unchanged, as quoted() prints it, with
// JSON or Go escapes, and URL-encoded.
std::set<std::string> spellings_of(const std::string& value) {
    constexpr std::string_view special = "\"\\\n\r\t", letters = "\"\\nrt";
    std::string on_one_line, escaped;
    for (const char c : value) {
        const auto byte = static_cast<unsigned char>(c);
        on_one_line += byte < 0x20 ? '?' : c;
        const std::size_t known = special.find(c);
        if (known != std::string_view::npos) escaped += '\\';
        escaped += known != std::string_view::npos ? letters[known] : c;
    }
    return {ascii_lower(value), ascii_lower(on_one_line), ascii_lower(escaped),
            ascii_lower(percent_encoded(value))};
}

// Records, for each byte of a message, the variable name that replaces it. The first mark on a byte
// wins.
class MessageMarks {
public:
    explicit MessageMarks(const std::string& message)
        : message_{&message}, lower_{ascii_lower(message)}, names_(message.size()) {}

    // A very short value is redacted only where it forms a whole word.
    void mark_whole(const std::string& value, const std::string& name) {
        for (std::size_t at = lower_.find(value); at != std::string::npos;
             at = lower_.find(value, at + 1)) {
            const std::size_t end = at + value.size();
            const bool is_within_word =
                (at > 0 && is_word_byte(lower_[at - 1]) && is_word_byte(value.front())) ||
                (end < lower_.size() && is_word_byte(lower_[end]) && is_word_byte(value.back()));
            if (value.size() >= fragment_bytes / 2 || !is_within_word) mark(at, end, name);
        }
    }

    void mark_fragments(std::string_view value, const std::string& name) {
        if (fragments_.empty()) {
            for (std::size_t at = 0; at + fragment_bytes <= lower_.size(); ++at)
                fragments_[std::string_view{lower_}.substr(at, fragment_bytes)].push_back(at);
        }
        for (std::size_t from = 0; from + fragment_bytes <= value.size(); ++from) {
            const auto found = fragments_.find(value.substr(from, fragment_bytes));
            if (found == fragments_.end()) continue;
            for (const std::size_t at : found->second) mark(at, at + fragment_bytes, name);
            found->second.clear();
        }
    }

    [[nodiscard]] std::string text() const {
        std::string out;
        for (std::size_t at = 0; at < names_.size(); ++at) {
            if (names_[at] == nullptr)
                out += (*message_)[at];
            else if (at == 0 || names_[at - 1] != names_[at])
                out += *names_[at];
        }
        return out;
    }

private:
    // The range is widened to whole UTF-8 characters.
    void mark(std::size_t begin, std::size_t end, const std::string& name) {
        const auto continues = [&](std::size_t at) {
            return at < lower_.size() && (static_cast<unsigned char>(lower_[at]) & 0xC0U) == 0x80U;
        };
        while (begin > 0 && continues(begin)) --begin;
        while (continues(end)) ++end;
        for (; begin < end; ++begin) {
            if (names_[begin] == nullptr) names_[begin] = &name;
        }
    }

    const std::string* message_;
    std::string lower_;
    std::vector<const std::string*> names_;
    std::map<std::string_view, std::vector<std::size_t>> fragments_;
};

}  // namespace

void Redaction::hide_references(const schema::Task& written,
                                const std::function<std::string(const std::string&)>& interpolate) {
    for (const std::string& reference : references_in(written)) {
        if (is_public_name(std::string_view{reference}.substr(reference.find_first_not_of(' ', 2))))
            continue;
        std::string value = interpolate(reference);
        if (!value.empty() && value != reference) referenced_.emplace(std::move(value), reference);
    }
}

void Redaction::hide_variable(const std::string& name, const std::string& value) {
    if (value.size() >= fragment_bytes && value.size() <= redacted_message_max)
        others_.emplace(value, "${" + name + "}");
}

std::string Redaction::apply(const std::string& message) const {
    if (message.empty() || (referenced_.empty() && others_.empty())) return message;
    const std::string shown{cut_text(message, redacted_message_max)};
    MessageMarks marks{shown};
    // Longer values are matched first, because one value may contain another, as a URL contains a
    // password.
    std::vector<std::pair<std::string, const std::string*>> longest_first;
    for (const auto& [value, name] : referenced_) {
        for (const std::string& spelling : spellings_of(value))
            longest_first.emplace_back(spelling, &name);
    }
    std::ranges::stable_sort(longest_first, std::greater<>{},
                             [](const auto& one) { return one.first.size(); });
    for (const auto& [value, name] : longest_first) marks.mark_whole(value, *name);
    for (const auto& [value, name] : longest_first) marks.mark_fragments(value, *name);
    for (const auto& [value, name] : others_) {
        for (const std::string& spelling : spellings_of(value)) marks.mark_whole(spelling, name);
    }
    return marks.text();
}

}  // namespace drover::templates
