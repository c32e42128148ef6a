// Watches the service list and the services that clients query. See service_cache.hpp.
#include "agent/dns/service_cache.hpp"

#include <algorithm>
#include <set>

#include "engine/base/strings.hpp"

namespace drover::agent::dns {
namespace {

constexpr std::size_t watched_services_max = 1024;
constexpr std::size_t cached_bytes_max = std::size_t{32} << 20;
constexpr Duration unused_time_max = std::chrono::hours{24};

schema::Request request_for_names() {
    schema::Request request;
    request.set_namespace_("*");
    request.mutable_query()->mutable_list_services();
    return request;
}

}  // namespace

ServiceCache::ServiceCache(std::shared_ptr<io::Strand> loop, Servers servers,
                           std::function<void()> on_update)
    : loop_{std::move(loop)},
      servers_{std::move(servers)},
      on_update_{std::move(on_update)},
      names_{loop_, servers_, request_for_names(), false, [this] { take_names(); }} {}

ServiceCache::~ServiceCache() { loop_->cancel(update_timer_); }

void ServiceCache::schedule_update() {
    loop_->cancel(update_timer_);
    update_timer_ = loop_->after({}, on_update_);
}

void ServiceCache::take_names() {
    spellings_.clear();
    std::set<Key> existing;
    for (const auto& space : names_.latest()->service_names().namespaces()) {
        for (const auto& service : space.services()) {
            const Key key{space.namespace_(), service.service_name()};
            spellings_.emplace(Key{ascii_lower(key.first), ascii_lower(key.second)}, key);
            if (entries_.contains(key)) existing.insert(key);
        }
    }
    const auto now = io::Strand::Clock::now();
    std::erase_if(entries_, [&](const auto& one) {
        return !existing.contains(one.first) || now - one.second.used_at > unused_time_max;
    });
    schedule_update();
}

void ServiceCache::make_room() {
    std::size_t bytes = 0;
    for (const auto& [key, entry] : entries_) bytes += entry.query->bytes();
    while (entries_.size() >= watched_services_max || bytes > cached_bytes_max) {
        const auto oldest = std::ranges::min_element(
            entries_, {}, [](const auto& one) { return one.second.used_at; });
        bytes -= oldest->second.query->bytes();
        entries_.erase(oldest);
    }
}

const WatchedQuery& ServiceCache::follow(const Key& key) {
    if (!entries_.contains(key)) make_room();
    Entry& entry = entries_[key];
    entry.used_at = io::Strand::Clock::now();
    if (!entry.query) {
        schema::Request request;
        request.set_namespace_(key.first);
        request.mutable_query()->set_service(key.second);
        entry.query =
            std::make_unique<WatchedQuery>(loop_, servers_, std::move(request), names_.is_failing(),
                                           [this] { schedule_update(); });
    }
    return *entry.query;
}

std::optional<Directory::Instances> ServiceCache::instances(const std::string& space,
                                                            const std::string& service) {
    if (names_.latest() == nullptr) return std::nullopt;
    Instances all;
    bool is_known = true;
    const auto [first, last] = spellings_.equal_range({space, service});
    for (auto one = first; one != last; ++one) {
        // Watching another spelling may evict an earlier one. The new watch has no response yet, so
        // the dangling pointers are never returned.
        const schema::Response* const response = follow(one->second).latest();
        is_known = is_known && response != nullptr;
        if (!is_known) continue;
        for (const auto& instance : response->services().instances()) all.push_back(&instance);
    }
    if (!is_known) return std::nullopt;
    return all;
}

std::optional<bool> ServiceCache::has_services(const std::string& space) {
    if (names_.latest() == nullptr) return std::nullopt;
    const auto found = spellings_.lower_bound({space, ""});
    return found != spellings_.end() && found->first.first == space;
}

}  // namespace drover::agent::dns
