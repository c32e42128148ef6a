// Chooses the server to which a client agent sends its next request. This class does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace drover::client {

class ServerChoice {
public:
    // `remembered` holds the servers that were known before the agent restarted. They are tried
    // last.
    explicit ServerChoice(std::vector<std::string> configured,
                          std::vector<std::string> remembered = {})
        : configured_{std::move(configured)}, remembered_{std::move(remembered)} {}

    // Records the server list that the cluster reports. These servers are preferred, and the
    // configured addresses always remain as a fallback. Returns the servers that were dropped, or
    // nullopt if the list is unchanged.
    std::optional<std::vector<std::string>> learn(std::vector<std::string> named);
    void answered(const std::string& server);
    void failed(const std::string& server);

    // Returns the best server that is not in `tried`, or an empty string if there is none. Servers
    // whose last request failed come last, with the oldest failure first.
    [[nodiscard]] std::string next(const std::set<std::string>& tried = {}) const;
    // Returns the servers to which the agent keeps a connection open, so that they can reach its
    // node.
    [[nodiscard]] std::set<std::string> kept() const;

    // Whether the server that answered last has not failed since.
    [[nodiscard]] bool has_server() const {
        return !current_.empty() && !failed_.contains(current_);
    }

private:
    std::vector<std::string> configured_;
    std::vector<std::string> remembered_;
    std::vector<std::string> named_;
    std::string current_;  // the server that answered last
    // failing servers, with the number of their failure
    std::map<std::string, std::uint64_t> failed_;
    std::uint64_t failures_{};
};

}  // namespace drover::client
