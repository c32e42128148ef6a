// Records what waits during a case, and for how long. The engine's views put each wait into words.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/state/view.hpp"

namespace drover::sim {

struct NamedWait {
    state::JobKey job;
    std::string kind, text;  // as in "the drain of node n1 waits for web.main[0] to finish"
    Duration length{};
    bool has_ended{};

    // Returns the text and the length as one sentence.
    [[nodiscard]] std::string sentence() const;
};

class WaitLog {
public:
    // A wait lasts from the first call that finds it until the first that does not.
    void sample(const state::StateView& view, const std::set<state::JobKey>& jobs, Instant now);
    // Returns the longest wait of each job and kind, the longest first. Short ones are left out.
    [[nodiscard]] std::vector<NamedWait> longest(Instant now) const;

private:
    using Longest = std::map<std::pair<state::JobKey, std::string>, NamedWait>;
    struct Open {
        NamedWait wait;
        Instant since;
    };
    static void keep(Longest& all, const Open& one, Instant now, bool has_ended);

    std::map<std::string, Open> open_;  // by namespace, kind and subject
    Longest ended_;
};

}  // namespace drover::sim
