#include "engine/client/node/server_choice.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <tuple>
#include <utility>

namespace drover::client {

std::optional<std::vector<std::string>> ServerChoice::learn(std::vector<std::string> named) {
    if (named.empty() || named == named_) return std::nullopt;
    const auto before = std::exchange(named_, std::move(named));
    remembered_.clear();
    const auto is_known = [&](const std::string& server) {
        return std::ranges::find(named_, server) != named_.end() ||
               std::ranges::find(configured_, server) != configured_.end();
    };
    std::erase_if(failed_, [&](const auto& entry) { return !is_known(entry.first); });
    std::vector<std::string> gone;
    std::ranges::copy_if(before, std::back_inserter(gone), std::not_fn(is_known));
    return gone;
}

void ServerChoice::answered(const std::string& server) {
    current_ = server;
    failed_.erase(server);
}

void ServerChoice::failed(const std::string& server) { failed_[server] = ++failures_; }

std::string ServerChoice::next(const std::set<std::string>& tried) const {
    enum Source { named, configured, remembered };
    using Rank = std::tuple<std::uint64_t, Source, bool>;  // the lowest rank is chosen
    std::string best;
    Rank least;
    const auto consider = [&](const std::string& server, Source source) {
        if (tried.contains(server)) return;
        const auto failure = failed_.find(server);
        const Rank rank{failure == failed_.end() ? 0 : failure->second, source, server != current_};
        if (!best.empty() && rank >= least) return;
        best = server;
        least = rank;
    };
    for (const auto& server : named_) consider(server, named);
    for (const auto& server : configured_) consider(server, configured);
    for (const auto& server : remembered_) consider(server, remembered);
    return best;
}

std::set<std::string> ServerChoice::kept() const {
    const auto& servers = named_.empty() ? configured_ : named_;
    std::set<std::string> kept{servers.begin(), servers.end()};
    if (std::string server = next(); !server.empty()) kept.insert(std::move(server));
    return kept;
}

}  // namespace drover::client
