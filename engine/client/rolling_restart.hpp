// One allocation's part in a rolling restart: it wishes for a turn, restarts the tasks whose
// templates have changed once the servers grant one, and gives it back when it is healthy again.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/client/health.hpp"
#include "engine/client/turn.hpp"
#include "engine/schema/client_state.pb.h"

namespace drover::client {

class RollingRestart {
public:
    RollingRestart() = default;
    explicit RollingRestart(const schema::RollingRestartRecord& record);
    [[nodiscard]] schema::RollingRestartRecord record() const;

    // 0: it neither waits for a turn nor has one.
    [[nodiscard]] std::uint64_t wish() const { return wish_; }
    // The files of this attempt are outdated. False where that was known.
    [[nodiscard]] bool add(const TaskKey& key, WallTime wall);

    struct Step {
        std::vector<std::string> restarts;
        std::string unhealthy;  // why it missed its deadline; said once
        bool has_changed{};     // the record
    };
    // `granted` is the wish that has got its turn. `complaint` says why its services are not
    // healthy.
    [[nodiscard]] Step advance(std::uint64_t granted, const std::vector<TaskFacts>& tasks,
                               const std::string& complaint, const HealthRules& rules,
                               const Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

private:
    void wish_anew(WallTime wall);
    void judge(const std::vector<TaskFacts>& tasks, const std::string& complaint,
               const HealthRules& rules, const Turn& turn, Step& step);

    std::uint64_t wish_{};
    std::uint64_t last_wish_{};
    std::map<std::string, std::uint64_t> outdated_;  // by task: the attempt
    bool has_begun_{};
    bool is_overdue_{};
    std::optional<HealthTracker> health_;
};

}  // namespace drover::client
