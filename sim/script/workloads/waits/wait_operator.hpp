// An operator who takes a wait from the leader's state and runs its command. The check "remedy"
// requires that the command is accepted, and that the wait is gone 30 seconds later.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/schema/wait.pb.h"
#include "sim/script/workloads/waits/commands.hpp"
#include "sim/world/network/requests.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

// Whether there is a leader, and the whole cluster has today's release and feature level.
[[nodiscard]] bool offers_remedies(const World& world);

class WaitOperator final : public Observer {
public:
    explicit WaitOperator(const Prng& root) : prng_{root.stream("wait operator")} {}

    void start(World& world) override;
    void poll(World& world) override;

    // Runs the command of the oldest wait of this job and kind; an empty text matches any.
    // Returns false if there is no such wait.
    bool end_wait(World& world, const std::string& job, const std::string& kind);
    // Names a wait that the operator has yet to end. It is empty if there is none.
    [[nodiscard]] std::string unfinished() const;

private:
    struct Remedy {
        schema::Wait wait;
        Instant first_run_at;
        Instant run_at{}, deadline{};
        std::vector<ShellWords> commands{};  // those that are not accepted yet
        std::optional<std::string> refusal{};
        std::optional<Uuid> switched_off{};
        std::uint64_t nodes_index{};
        bool needs_nodes{}, asks_node{};
        bool was_repeated{};  // an earlier try may have worked, so a refusal proves nothing
        bool was_hindered{}, has_ended{};
    };

    void survey(World& world, Duration interval, Duration older_than);
    void begin(World& world, const schema::Wait& wait, Instant first_run_at);
    void send_next(World& world, std::uint64_t number);
    void send_later(World& world, std::uint64_t number);
    void ask_node(World& world, std::uint64_t number, const CommandCall::ResumedTask& resumed);
    void take_answer(World& world, std::uint64_t number, const Answer& answer, bool is_preparation);
    [[nodiscard]] static bool is_hindered(const World& world, const Remedy& remedy);
    // Returns true if the operator is done with this try.
    bool judge(World& world, std::uint64_t number, Remedy& remedy);
    bool judge_lasting(World& world, std::uint64_t number, Remedy& remedy, const schema::Wait& now);

    Prng prng_;
    std::map<std::uint64_t, Remedy> open_;
    std::uint64_t last_number_{};
    std::map<std::string, Instant> first_seen_;  // by ID, the waits that a client will end
    std::set<std::string> endless_;  // of those, the ones that convergence does not wait for
    Instant chaos_seen_at_{};
    std::uint64_t surveyed_index_{};
    std::vector<schema::Wait> surveyed_;
};

}  // namespace drover::sim
