// One step of a scenario's timeline, as plain data.
#pragma once

#include <any>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/scenario/dice.hpp"
#include "sim/scenario/message_kinds.hpp"
#include "sim/scenario/position.hpp"
#include "sim/scenario/predicate.hpp"

namespace drover::sim {

struct Selector {
    enum class Kind : std::uint8_t {
        leader,
        follower,
        server,
        servers,
        majority,
        minority,
        random_server,
        server_of_release,    // the first one that runs it
        follower_of_release,  // the same, but for the leader
        server_datacenter,
        site,  // the servers and the nodes of a datacenter
        node,
        nodes,
        random_node,
        datacenter,
        rack,
        named_node,
        holder
    };
    Kind kind{};
    std::uint32_t number{};  // which one, or how many; 1-based for server() and node()
    std::string job;         // holder(alloc=job[index])
    std::string pool;
    std::string release;  // empty: this build's
    std::string place{};  // the datacenter, the rack, or the node's name

    [[nodiscard]] bool means_nodes() const { return kind >= Kind::node; }
};

// How Vault or Consul fails. `sealed` applies only to Vault.
enum class Outage : std::uint8_t { down, no_leader, flaky, data_loss, sealed };

// What a crash leaves of the batches that were written but not yet synced.
enum class Persist : std::uint8_t { any, none, all };

// What a task does when one of its templates has changed.
enum class ChangeMode : std::uint8_t { restart, signal, script };

// Follows the id of a step with a gap, in `after` and in its mark: its first target is meant.
inline constexpr std::string_view step_start = ".started";

struct StepInput;  // reader/step_keys.hpp
struct Verb;       // verb.hpp

// The reader is handed the verbs, because their actions lie above the world: see sim/script/verbs.
using VerbTable = std::span<const Verb* const>;

// A key that some verbs take. `read` checks what the file says and supplies the default, and its
// result is the type of the key's value.
template <auto read>
struct StepKey {
    using Value = decltype(read(std::declval<const StepInput&>()));

    const char* name;
    const char* hint = "";  // ends the error for a step that needs the key and lacks it
};

struct Step {
    Position position;
    std::string id;
    std::string text;        // its verb and keys, for people
    std::uint32_t round{1};  // the chaos phase from whose start `at` counts
    std::optional<Duration> at;
    std::optional<Predicate> when;  // once, at the first moment that it holds
    Position when_position;
    std::optional<Duration> every;
    std::optional<std::string> after;  // id of another step
    Duration after_delay{};
    const Verb* verb{};
    std::vector<Selector> targets;
    std::optional<Duration> lasting;  // `for`
    std::optional<Duration> restart;  // back after this time; crash and lose call it `for` as well
    std::optional<Duration> gap;      // rolling: the targets one after the other, this far apart
    std::vector<Selector> from, to;   // the senders and receivers whose messages it affects
    bool is_optional{};               // the run is not vacuous if the step finds nothing to act on
    std::map<std::string_view, std::any> values;  // of the verb's other keys

    [[nodiscard]] bool one_way() const { return !from.empty(); }

    // Returns an empty value, and not the key's default, if the step's verb does not take the key.
    template <auto read>
    [[nodiscard]] auto operator[](const StepKey<read>& key) const {
        using Value = typename StepKey<read>::Value;
        const auto found = values.find(key.name);
        return found == values.end() ? Value{} : std::any_cast<Value>(found->second);
    }
};

}  // namespace drover::sim
