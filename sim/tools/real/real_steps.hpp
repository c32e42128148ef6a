// Carries out a scenario's timeline on real machines.
#pragma once

#include "sim/tools/real/real_operator.hpp"

namespace drover::sim {

class RealSteps {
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
    void perform_on(const Step& step, Endpoint machine);
    void end_agent(const Step& step, Endpoint machine);
    void restart(Endpoint machine);
    void partition(const Step& step);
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
