// In which order a node agent turns to its servers. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace drover::agent {

class ServerChoice {
public:
    // `remembered`: as an earlier life heard of them; they come last.
    explicit ServerChoice(std::vector<std::string> configured,
                          std::vector<std::string> remembered = {})
        : configured_{std::move(configured)}, remembered_{std::move(remembered)} {}

    // The servers as the cluster names them now: they are preferred. What was configured stays a
    // way back for ever. Returns what is not named any more; none: nothing has changed.
    std::optional<std::vector<std::string>> learn(std::vector<std::string> named);
    void answered(const std::string& server);
    void failed(const std::string& server);

    // The best one that is not in `tried`; empty: there is none. Of those that did not answer when
    // they were asked last, the one that has rested longest.
    [[nodiscard]] std::string next(const std::set<std::string>& tried = {}) const;
    // To which this agent keeps a connection, so that servers can reach it too.
    [[nodiscard]] std::set<std::string> kept() const;

private:
    std::vector<std::string> configured_;
    std::vector<std::string> remembered_;
    std::vector<std::string> named_;
    std::string current_;                          // which answered last
    std::map<std::string, std::uint64_t> failed_;  // since their last answer, and in which order
    std::uint64_t failures_{};
};

}  // namespace drover::agent
