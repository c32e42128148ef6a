// A world whose facts come from real agents. Its simulated machines never boot: they hold only each
// machine's name, id and settings.
#pragma once

#include "sim/script/faults/targets.hpp"
#include "sim/tools/real/real_tasks.hpp"
#include "sim/tools/real/site.hpp"

namespace drover::sim {

class RealWorld final : public World {
public:
    RealWorld(const Scenario& scenario, std::uint64_t seed, Background& background,
              std::string program, std::string log_dir);

    void start_agent(Endpoint machine);
    // Polls the servers and the tasks.
    void observe();

    [[nodiscard]] std::int64_t fact(std::string_view name,
                                    std::string_view argument) const override;
    [[nodiscard]] const ServerRoles& roles() const { return roles_; }
    [[nodiscard]] const state::StateView& view() const { return view_; }
    // Names a machine that has not caught up, or returns an empty string.
    [[nodiscard]] std::string lagging_machine() const;

    Site site;

private:
    void observe_server(std::uint32_t server);
    void load_state(std::uint32_t server);
    [[nodiscard]] schema::JsonValue server_block(std::uint32_t server) const;
    [[nodiscard]] schema::JsonValue client_block(std::uint32_t node) const;
    [[nodiscard]] std::int64_t real_server_fact(std::string_view name,
                                                std::string_view number) const;

    ServerRoles roles_;
    state::StateView view_;
    raft::ConfState conf_;
    RealTasks tasks_;
    std::vector<std::optional<std::int64_t>> applied_;  // none: the server has not answered yet
    std::map<std::int64_t, std::string> digests_;       // by index
    std::map<std::int64_t, std::uint32_t> leaders_;     // by term
    std::set<Uuid> evicted_;
};

}  // namespace drover::sim
