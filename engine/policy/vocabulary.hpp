// The vocabulary of policies: the name of each capability, the expansion of shorthands such as
// `policy = "read"`, and the capabilities that other capabilities imply.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "engine/policy/capabilities.hpp"

namespace drover::acl {

template <class Meaning>
struct Word {
    std::string_view text;
    Meaning meaning;
};

// Indexed by Scope.
inline constexpr Word<Scope> scope_words[]{
#define SCOPE(name, word) {word, Scope::name},
#include "engine/policy/scopes.def"
#undef SCOPE
};

[[nodiscard]] constexpr std::optional<Scope> scope_called(std::string_view text) {
    for (const auto& word : scope_words) {
        if (word.text == text) return word.meaning;
    }
    return std::nullopt;
}

[[nodiscard]] constexpr std::string_view name_of_scope(Scope scope) {
    return scope_words[static_cast<std::size_t>(scope)].text;
}

inline constexpr Word<NamespaceCapability> namespace_capabilities[]{
#define CAPABILITY(name, word) {word, NamespaceCapability::name},
#include "engine/policy/namespace_capabilities.def"
#undef CAPABILITY
};
static_assert(std::size(namespace_capabilities) <= 64, "Capabilities has one bit for each");

// An unknown word does not compile, because the search runs past the array's end.
[[nodiscard]] consteval NamespaceCapability namespace_capability(std::string_view text) {
    const auto* word = namespace_capabilities;
    while (word->text != text) ++word;
    return word->meaning;
}

template <class Capability>
struct Vocabulary {
    std::span<const Word<Capability>> capabilities;
    std::span<const Word<Capabilities<Capability>>> policies;

    // Holding all of `required` also grants `implies`. Implications are applied in one pass, so an
    // entry must come after the entries that grant its `required`.
    struct Implication {
        Capabilities<Capability> required;
        Capabilities<Capability> implies;
    };
    std::span<const Implication> implications;
};

template <class Capability>
[[nodiscard]] const Vocabulary<Capability>& vocabulary();

template <>
const Vocabulary<NamespaceCapability>& vocabulary();
template <>
const Vocabulary<VariableCapability>& vocabulary();
template <>
const Vocabulary<NodePoolCapability>& vocabulary();
template <>
const Vocabulary<HostVolumeCapability>& vocabulary();
template <>
const Vocabulary<OperatorCapability>& vocabulary();

// Adds the implied capabilities. Call it after merging: two policies together can imply a
// capability that neither implies alone.
template <class Capability>
[[nodiscard]] Capabilities<Capability> with_implied(Capabilities<Capability> capabilities) {
    for (const auto& [required, implies] : vocabulary<Capability>().implications) {
        if (capabilities.includes(required)) capabilities |= implies;
    }
    return capabilities;
}

}  // namespace drover::acl
