// Everything about one verb of a timeline. The rows themselves are in sim/script/verbs: this layer
// only passes on their functions, and calls none but the readers and `check`.
//
// The items of a row's lists hold C strings, because the cross compilers (g++ 12) cannot construct
// a string_view inside a constant initializer_list.
#pragma once

#include <algorithm>
#include <any>
#include <cstddef>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string_view>

#include "sim/scenario/names.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::schema {
class Request;
}

namespace drover::sim {

struct Invocation;  // sim/script/faults/invocation.hpp
class RealCluster;  // sim/script/verbs/real_cluster.hpp

// One entry in a verb's list of keys.
struct KeyForm {
    // A bare name stands for `for`, `restart` or `gap`, which are fields of Step, or for a key that
    // the reader of another key consumes.
    constexpr KeyForm(const char* key) : name{key} {}
    template <auto reader>
    constexpr KeyForm(const StepKey<reader>& key)
        : name{key.name}, hint{key.hint}, read{read_any<reader>} {}

    const char* name;
    const char* hint = "";
    std::any (*read)(const StepInput&){};
    bool (*is_missing)(const Step&, const char* name){};  // null: the key is optional

private:
    template <auto reader>
    static std::any read_any(const StepInput& in) {
        return reader(in);
    }
};

// The reader rejects a step in which this key has the empty value of its type.
template <auto read>
constexpr KeyForm required(const StepKey<read>& key) {
    KeyForm form{key};
    form.is_missing = [](const Step& step, const char* name) {
        return step[StepKey<read>{name}] == typename StepKey<read>::Value{};
    };
    return form;
}

enum class Actors : std::uint8_t { nobody, servers, nodes, both };

struct VerbForm {
    std::string_view name;
    Actors actors{};
    // The reader reads them in this order, and rejects any other key but those of every step.
    std::initializer_list<KeyForm> keys{};

    [[nodiscard]] bool takes(std::string_view key) const {
        return std::ranges::any_of(keys, [&](const KeyForm& one) { return one.name == key; });
    }
};

// What a step means to the parts that observe a run, so that none of them names a verb.
enum class Impact : std::uint8_t {
    other,
    slowdown,  // delays work in a way that the state of machines and links does not show
    partition,
    append_crash,
    disk_damage,  // is withheld unless a majority of the servers keeps its disks
    upgrade,
    restore,
    rolling_restart,
    evaluation_deletion,
    allocation_collection,
    task_pause,
};

// Seeds and case numbers depend on the order of patterns and of trials. A rank fixes the position
// of one, from 1, whichever file it is in. A new one needs no rank, and comes last.
inline constexpr std::size_t last_rank = SIZE_MAX;

// One way in which the swarm of everything draws steps.
struct StepKind {
    std::uint8_t weight{};
    // The traits of a job or the cluster that it needs: see meets() in sim/script/draw.
    const char* needs{};
    // A pattern for the verb and its keys. A fault should end by itself, so that any subset of a
    // timeline is a scenario that passes.
    const char* pattern{};
    std::size_t rank = last_rank;
};

// A step that `sim explore` tries wherever a job waits. With the default settings, a node is down
// after 30 s at most, so a fault should have trials on both sides of that time.
struct Trial {
    // `sim explore` appends the key `target` for a node, and `job` for a job or its deployment.
    enum Subject : std::uint8_t { node, job, deployment, cluster };

    Subject subject{};
    const char* step{};
    std::size_t rank = last_rank;
    // This step follows after the pause, and gives back what the first one has taken.
    Duration pause{};
    const char* next_step{};
};

struct Verb {
    VerbForm form;
    std::string_view summary;  // its line in docs/simulator/scenario-reference.md
    Impact impact{};
    // Rejects a step whose keys do not fit each other or the scenario.
    void (*check)(const StepInput&){};

    // A verb has either a request or an action. An operator sends a request once to each target,
    // or, without targets, repeats it until a server has decided. The mark counts the decision. A
    // null request comes from Invocation::skip().
    std::optional<MarkName> decision{};
    std::shared_ptr<const schema::Request> (*request)(Invocation&){};
    void (*action)(Invocation&){};
    void (*node_action)(Invocation&){};  // if set, `action` is only for servers

    void (*real)(Invocation&, RealCluster&){};  // null: `sim run --real` rejects the verb

    // Patterns that combine several verbs or steps are in sim/script/draw/step_kinds.cpp. A verb
    // that no pattern names must give the reason.
    std::initializer_list<StepKind> draws{};
    std::string_view not_drawn{};
    std::initializer_list<Trial> trials{};
};

// Returns null if there is no such verb.
[[nodiscard]] inline const Verb* find_verb(VerbTable verbs, std::string_view name) {
    const auto found =
        std::ranges::find_if(verbs, [&](const Verb* verb) { return verb->form.name == name; });
    return found == verbs.end() ? nullptr : *found;
}

[[nodiscard]] inline bool has_step(const Scenario& scenario, Impact impact) {
    return std::ranges::any_of(scenario.timeline,
                               [&](const Step& step) { return step.verb->impact == impact; });
}

// Otherwise the step acts once, on the cluster. The targets of a partition are one of its sides.
[[nodiscard]] inline bool acts_on_each_target(const Step& step) {
    return !step.targets.empty() && step.verb->impact != Impact::partition;
}

}  // namespace drover::sim
