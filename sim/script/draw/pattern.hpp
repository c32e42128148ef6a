// Turns text with alternatives into one random instance. The tables of this folder are such
// patterns.
//
//   <a|b|c>   one of the alternatives, which may be empty and may nest
//   <3..40>   a number in that range; each order of magnitude is about equally likely
//   <20%a>    the text with that probability, otherwise nothing
//   <@name>   the pattern that was defined under that name
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>

#include "engine/base/prng.hpp"

namespace drover::sim {

class Drawer {
public:
    explicit Drawer(Prng prng) : prng_{prng} {}

    void define(const std::string& name, std::string pattern) {
        patterns_[name] = std::move(pattern);
    }
    // The pattern must be well-formed, and its names must be defined.
    [[nodiscard]] std::string text(std::string_view pattern);
    // Draws as <low..high> does.
    [[nodiscard]] std::uint64_t number(std::uint64_t low, std::uint64_t high);
    [[nodiscard]] bool percent(std::uint64_t share) { return prng_.chance(share, 100); }
    // The list must not be empty.
    template <class List>
    [[nodiscard]] const auto& one_of(const List& list) {
        return list[prng_.below(list.size())];
    }

private:
    [[nodiscard]] std::string choice(std::string_view inside);

    Prng prng_;
    std::map<std::string, std::string> patterns_;
};

// Returns the pattern <PREFIX1SUFFIX|PREFIX2SUFFIX|...> for the numbers from 1 to `count`.
[[nodiscard]] std::string numbered(std::string_view prefix, std::uint64_t count,
                                   std::string_view suffix);

}  // namespace drover::sim
