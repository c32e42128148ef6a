// Carries out a scenario's timeline on real machines.
#pragma once

#include "sim/tools/real/real_operator.hpp"

namespace drover::sim {

class RealSteps final : RealCluster {
public:
    RealSteps(RealWorld& world, RealOperator& requests);

    // Performs the steps whose condition has come true.
    void look();
    // Ends the chaos: removes the partitions, and starts the servers.
    void heal();
    // Fails the run if a step has not happened.
    void finish();

private:
    struct Cut {
        std::set<Endpoint> from, to;
        bool is_one_way{};
    };
    void schedule(const Step& step, Duration delay);
    void perform(const Step& step);
    void perform_on_targets(const Step& step);
    // Returns false if the verb has skipped the step.
    bool invoke(const Step& step, Endpoint machine = 0);

    void enqueue(HttpCall http, MarkName mark) override {
        requests_.enqueue(std::move(http), mark);
    }
    void register_again(const std::string& job, const JobUpdate& update) override {
        requests_.register_again(job, update);
    }
    void stop_job(const std::string& job, bool purge) override { requests_.stop_job(job, purge); }
    void note_count(const std::string& job, std::uint32_t count) override {
        requests_.note_count(job, count);
    }
    void end_agent(Endpoint machine, AgentEnd how, std::optional<Duration> downtime) override;
    void pause(Endpoint machine, Duration time) override;
    bool partition(const Step& step) override;
    void end_partitions() override;

    void restart(Endpoint machine);
    void apply_cuts();
    void reach(const std::string& name);
    [[nodiscard]] std::set<Endpoint> select(const std::vector<Selector>& selectors);

    RealWorld& world_;
    RealOperator& requests_;
    Prng prng_;
    std::vector<const Step*> armed_;
    std::map<std::uint64_t, Cut> cuts_;
    std::map<Endpoint, Instant> down_until_;
    std::uint64_t cut_count_{};
    bool is_healed_{};
};

}  // namespace drover::sim
