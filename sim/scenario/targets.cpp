#include "sim/scenario/targets.hpp"

#include <algorithm>
#include <cctype>
#include <optional>
#include <string>

#include "engine/base/release.hpp"
#include "engine/base/strings.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"

namespace drover::sim {
namespace {

constexpr std::uint64_t number_max = 100'000;

std::string without_spaces(std::string_view text) {
    std::string kept{text};
    std::erase(kept, ' ');
    return kept;
}

bool is_placeholder(char letter) { return letter >= 'A' && letter <= 'Z'; }

bool begins_as_number(std::string_view text) {
    return !text.empty() && std::isdigit(static_cast<unsigned char>(text.front())) != 0;
}

struct Found {
    std::string number, word;
};

// Returns the values at the form's placeholders, or nullopt if the text does not match the form.
std::optional<Found> match(std::string_view form, std::string_view text) {
    Found found;
    while (!form.empty()) {
        if (!is_placeholder(form.front())) {
            if (text.empty() || text.front() != form.front()) return std::nullopt;
            form.remove_prefix(1);
            text.remove_prefix(1);
            continue;
        }
        const auto end = std::find_if_not(form.begin(), form.end(), is_placeholder);
        const std::string_view placeholder{form.begin(), end};
        form.remove_prefix(placeholder.size());
        const std::string_view value =
            text.substr(0, form.empty() ? text.npos : text.find(form.front()));
        text.remove_prefix(value.size());
        if (value.empty() || value.find(';') != value.npos ||
            (placeholder == "N" && !begins_as_number(value)))
            return std::nullopt;
        (placeholder == "N" ? found.number : found.word) = value;
    }
    return text.empty() ? std::optional{found} : std::nullopt;
}

tl::unexpected<Error> invalid_target(std::string_view text, const std::string& remedy) {
    return fail(Errc::invalid_argument,
                "target \"" + std::string{text.substr(0, 80)} + "\": " + remedy);
}

// Without a number, "follower" selects one server, and "nodes" selects all nodes (0).
std::uint32_t number_if_none_is_written(Selector::Kind kind) {
    using Kind = Selector::Kind;
    return kind == Kind::follower || kind == Kind::random_server || kind == Kind::random_node ? 1
                                                                                              : 0;
}

// Finds the words of "rack(a)" or "node-2", and puts them into the forms that they may mean.
std::string suggest_target(const std::string& written) {
    std::string plain = written;
    std::ranges::replace_if(
        plain, [](char c) { return std::string_view{"()[]=:;,"}.contains(c); }, ' ');
    if (!plain.contains(' ') && plain.contains('-')) plain[plain.rfind('-')] = ' ';
    const std::size_t number = plain.find_last_not_of("0123456789") + 1;
    if (!plain.contains(' ')) plain.insert(number, " ");
    const auto words = split<std::string>(plain, ' ', EmptyParts::skip);
    const auto has = [&](std::initializer_list<std::string_view> names) {
        return words.size() > 1 && std::any_of(words.begin(), words.end() - 1,
                                               [&](auto& word) { return is_one_of(word, names); });
    };
    const auto meant = [](const std::string& target) {
        return "; did you mean \"" + target + "\"?";
    };
    if (has({"holder", "alloc", "allocation", "job"})) {
        const bool has_index = begins_as_number(words.back());
        return meant("holder(alloc=" + words[words.size() - (has_index ? 2 : 1)] + "[" +
                     (has_index ? words.back() : "0") + "])");
    }
    if (has({"rack", "meta.rack"})) return meant("node(rack=" + words.back() + ")");
    if (has({"pool"})) return meant("node(pool=" + words.back() + ")");
    if (has({"datacenter", "dc", "zone"})) return meant("datacenter(" + words.back() + ")");
    if (words.size() == 2 && has({"node", "nodes", "client", "server", "servers"})) {
        const std::string kind = has({"server", "servers"}) ? "server(" : "node(";
        if (begins_as_number(words[1]) || is_one_of(words[1], {"all", "random"}))
            return meant(kind + words[1] + ")");
        if (kind == "node(") return meant("node(name=" + words[1] + ")");
    }
    std::vector<std::string> forms;
    for (const TargetForm& one : target_forms) forms.emplace_back(one.form);
    return suggest(written, forms, "its forms");
}

}  // namespace

Result<Selector> parse_selector(std::string_view text) {
    const std::string written = without_spaces(text);
    for (const auto& [form, kind] : target_forms) {
        const auto found = match(without_spaces(form), written);
        if (!found) continue;
        Selector selector{kind, number_if_none_is_written(kind), {}, {}, {}};
        const bool has_release = kind == Selector::Kind::server_of_release ||
                                 kind == Selector::Kind::follower_of_release;
        const bool has_place = kind == Selector::Kind::datacenter || kind == Selector::Kind::rack ||
                               kind == Selector::Kind::server_datacenter ||
                               kind == Selector::Kind::site || kind == Selector::Kind::named_node;
        (kind == Selector::Kind::holder ? selector.job
         : has_release                  ? selector.release
         : has_place                    ? selector.place
                                        : selector.pool) = found->word;
        if (selector.release == "HEAD" || selector.release == own_release) selector.release.clear();
        if (found->number.empty()) return selector;
        const auto number = parse_count(found->number);
        const bool counts_from_zero = kind == Selector::Kind::holder;  // like allocation names
        if (!number || *number > number_max || (*number == 0 && !counts_from_zero))
            return invalid_target(text, "the number counts from 1");
        selector.number = static_cast<std::uint32_t>(*number);
        return selector;
    }
    return invalid_target(text, "there is no such target" + suggest_target(written));
}

}  // namespace drover::sim
