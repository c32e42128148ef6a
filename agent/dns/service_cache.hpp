// Caches the names of all services, and the instances of recently queried services. It is used only
// on the loop's thread.
#pragma once

#include <map>
#include <utility>

#include "agent/dns/watched_query.hpp"
#include "agent/dns/zone.hpp"

namespace drover::agent::dns {

class ServiceCache : public Directory {
public:
    // After the cache has changed, `on_update` is called in a separate iteration of the loop.
    ServiceCache(std::shared_ptr<io::Strand> loop, Servers servers,
                 std::function<void()> on_update);
    ~ServiceCache() override;

    [[nodiscard]] std::optional<Instances> instances(const std::string& space,
                                                     const std::string& service) override;
    [[nodiscard]] std::optional<bool> has_services(const std::string& space) override;

private:
    using Key = std::pair<std::string, std::string>;  // namespace and service
    struct Entry {
        std::unique_ptr<WatchedQuery> query;
        io::Strand::Clock::time_point used_at;
    };

    void take_names();
    void schedule_update();
    void make_room();
    [[nodiscard]] const WatchedQuery& follow(const Key& key);

    const std::shared_ptr<io::Strand> loop_;
    const Servers servers_;
    const std::function<void()> on_update_;
    io::Strand::Timer update_timer_{};
    std::multimap<Key, Key> spellings_;  // maps the lower-case name to each registered spelling
    std::map<Key, Entry> entries_;
    WatchedQuery names_;
};

}  // namespace drover::agent::dns
