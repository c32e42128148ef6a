// Generates random log entries over a few names, so that they interact. Many are invalid and get
// rejected.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>

#include "engine/base/prng.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/state/state.hpp"

namespace drover::state::testing {

class Dice {
public:
    explicit Dice(std::uint64_t seed) : prng_{seed} {}
    std::uint32_t below(std::uint32_t bound) {
        return static_cast<std::uint32_t>(prng_.below(bound));
    }
    std::string job() { return one_of({"a", "b", "c", "a", "b", "c", "a/1", "a/2"}); }
    std::string one_of(std::initializer_list<const char*> words) {
        return *(words.begin() + below(static_cast<std::uint32_t>(words.size())));
    }

private:
    Prng prng_;
};

[[nodiscard]] schema::Entry random_entry(Dice& dice, const State& state);
// Creates or removes an object that is known by its name, such as a namespace. The kinds come from
// the schema, up to `level`.
[[nodiscard]] schema::Entry random_name(Dice& dice, std::uint32_t level = names_level);
// Generates any kind of entry except a snapshot restore. Feature level changes may also go down.
[[nodiscard]] schema::Entry entry_of_any_kind(Dice& dice, const State& state);

}  // namespace drover::state::testing
