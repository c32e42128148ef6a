// What happened in a run, by name, with counts: what predicates such as mark(raft.snapshot.sent)
// and the "sometimes" checks look at, and how a fault that never happened is found out.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "sim/scenario/names.hpp"

namespace drover::sim {

class Marks {
public:
    void add(MarkName name, std::uint64_t times = 1) { count_up(name.form().name, times); }
    // What a server has decided about something that an operator asked for.
    void add_decision(MarkName name, bool refused) {
        count_up(refused ? name.text() + std::string{refusal} : name.text(), 1);
    }
    void add_step(const std::string& id) { count_up(std::string{step_mark} + id, 1); }
    void add_remedy(const std::string& kind) { count_up(std::string{remedy_mark} + kind, 1); }
    void add_family(std::string_view word) {
        count_up(std::string{swarm_mark} + std::string{word}, 1);
    }
    [[nodiscard]] std::uint64_t count(std::string_view name) const {
        const auto known = counts_.find(name);
        return known == counts_.end() ? 0 : known->second;
    }
    [[nodiscard]] const std::map<std::string, std::uint64_t, std::less<>>& all() const {
        return counts_;
    }
    void add_all(const Marks& other) {
        for (const auto& [name, count] : other.counts_) count_up(name, count);
    }

private:
    void count_up(std::string_view name, std::uint64_t times) {
        const auto known = counts_.find(name);
        if (known != counts_.end()) {
            known->second += times;
        } else {
            counts_.emplace(name, times);
        }
    }

    std::map<std::string, std::uint64_t, std::less<>> counts_;
};

}  // namespace drover::sim
