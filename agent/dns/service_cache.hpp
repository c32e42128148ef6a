// The names of all services, and the instances of those that were asked for lately. It lives on the
// loop's thread.
#pragma once

#include <map>
#include <utility>

#include "agent/dns/followed_query.hpp"
#include "agent/dns/zone.hpp"

namespace drover::agent::dns {

class ServiceCache : public Directory {
public:
    // `on_news` is called in a turn of its own, after something has been learnt.
    ServiceCache(std::shared_ptr<SocketLoop> loop, Servers servers, std::function<void()> on_news);
    ~ServiceCache() override;

    [[nodiscard]] std::optional<Instances> instances(const std::string& space,
                                                     const std::string& service) override;
    [[nodiscard]] std::optional<bool> has_services(const std::string& space) override;

private:
    using Key = std::pair<std::string, std::string>;  // namespace and service
    struct Entry {
        std::unique_ptr<FollowedQuery> query;
        SocketLoop::Clock::time_point used_at;
    };

    void take_names();
    void tell_soon();
    [[nodiscard]] const FollowedQuery& follow(const Key& key);

    const std::shared_ptr<SocketLoop> loop_;
    const Servers servers_;
    const std::function<void()> on_news_;
    SocketLoop::Timer news_timer_{};
    std::multimap<Key, Key> spellings_;  // by their lower case
    std::map<Key, Entry> entries_;
    FollowedQuery names_;
};

}  // namespace drover::agent::dns
