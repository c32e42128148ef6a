#include "agent/client/disk/meter.hpp"

#include "engine/client/records/records.hpp"
#include "engine/schema/request.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent::metrics {

NodeMeter::NodeMeter() { facts_.last_heartbeat = io::now(); }

void NodeMeter::answered(const schema::Response& response) {
    const schema::NodeWritten& received = response.node_written();
    const std::lock_guard lock{mutex_};
    facts_.last_heartbeat = io::now();
    facts_.heartbeat_ttl = Duration{received.heartbeat_ttl_ns()};
    if (!received.status().empty()) facts_.status = received.status();
}

void NodeMeter::stored(std::string_view key, bool is_there) {
    static const std::size_t own_key_size = client::records::allocation_key(Uuid{}).size();
    if (key.size() != own_key_size || !client::records::allocation_of(key)) return;
    const std::lock_guard lock{mutex_};
    if (is_there) allocations_.emplace(key);
    if (!is_there) {
        allocations_.erase(std::string{key});
        fetching_.erase(*client::records::allocation_of(key));
    }
    facts_.allocations = allocations_.size();
}

void NodeMeter::fetching(const Uuid& allocation, bool is_under_way) {
    const std::lock_guard lock{mutex_};
    if (is_under_way) fetching_.insert(allocation);
    if (!is_under_way) fetching_.erase(allocation);
}

bool NodeMeter::is_fetching(const Uuid& allocation) const {
    const std::lock_guard lock{mutex_};
    return fetching_.contains(allocation);
}

void NodeMeter::stepped(client::Conditions conditions) {
    const std::lock_guard lock{mutex_};
    conditions_ = std::move(conditions);
}

client::Conditions NodeMeter::conditions() const {
    const std::lock_guard lock{mutex_};
    return conditions_;
}

NodeMeter::Facts NodeMeter::facts() const {
    const std::lock_guard lock{mutex_};
    return facts_;
}

}  // namespace drover::agent::metrics
