#include "sim/scenario/targets.hpp"

#include <algorithm>
#include <cctype>
#include <optional>
#include <string>

#include "engine/base/release.hpp"
#include "engine/views/causes/words.hpp"
#include "sim/scenario/scalars.hpp"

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
    return invalid_target(text, "write one of " + views::listed(target_forms, &TargetForm::form));
}

}  // namespace drover::sim
