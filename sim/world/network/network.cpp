#include "sim/world/network/network.hpp"

#include <algorithm>
#include <optional>

namespace drover::sim {

Network::Network(const Prng& root, LinkOptions servers, LinkOptions clients,
                 std::uint32_t server_count)
    : root_{root}, servers_{servers}, clients_{clients}, server_count_{server_count} {
    for (Endpoint from = 0; from < server_count; ++from) {
        for (Endpoint to = 0; to < server_count; ++to)
            server_streams_.push_back(new_stream(from, to));
    }
}

void Network::set_far(const std::vector<FarLink>& far) {
    far_.clear();
    for (const FarLink& told : far) {
        for (const std::uint32_t one : told.between) {
            for (const std::uint32_t other : told.between) {
                if (one != other) far_[{one - 1, other - 1}] = told.link;
            }
        }
    }
}

const LinkOptions& Network::options(Endpoint from, Endpoint to) const {
    if (const auto far = far_.find({from, to}); far != far_.end()) return far->second;
    return from < server_count_ && to < server_count_ ? servers_ : clients_;
}

Prng Network::new_stream(Endpoint from, Endpoint to) const {
    return root_.stream("link", (static_cast<std::uint64_t>(from) << 32) | to);
}

Prng& Network::stream(Endpoint from, Endpoint to) {
    if (from < server_count_ && to < server_count_)
        return server_streams_[from * server_count_ + to];
    const auto key = std::pair{from, to};
    const auto known = streams_.find(key);
    if (known != streams_.end()) return known->second;
    return streams_.emplace(key, new_stream(from, to)).first->second;
}

Duration Network::draw_delay(const LinkOptions& link, Prng& prng) {
    Duration delay = link.delay.draw(prng);
    // Later than the end of any run, and far from an overflow.
    constexpr Duration extra_max = std::chrono::hours{24 * 365};
    std::optional<Duration> extra;
    for (const auto& [id, one] : disturbances_) {
        if (one.delay.count() == 0) continue;
        const Duration drawn = prng.between(Duration{}, std::min(one.delay, extra_max));
        extra = std::min(extra.value_or(Duration{}) + drawn, extra_max);
    }
    if (extra) {
        ++counts_.slowed;
        delay += *extra;
    }
    if (link.reorder.happens(prng) || disturbed_by(&Disturbance::reorder, prng)) {
        ++counts_.reordered;
        delay *= static_cast<std::int64_t>(prng.between(std::uint64_t{2}, std::uint64_t{10}));
    }
    return delay;
}

Arrivals Network::send(Endpoint from, Endpoint to) {
    ++counts_.sent;
    if (cut(from, to)) {
        ++counts_.cut;
        return {};
    }
    const LinkOptions& link = options(from, to);
    Prng& prng = stream(from, to);
    if (link.loss.happens(prng) || disturbed_by(&Disturbance::loss, prng)) {
        ++counts_.lost;
        return {};
    }
    const bool is_distant = from < server_count_ && to < server_count_ &&
                            (from == distant_server_ || to == distant_server_);
    const Duration distance = is_distant ? distance_ : Duration{};
    Arrivals arrivals{draw_delay(link, prng) + distance};
    if (link.duplicate.happens(prng) || disturbed_by(&Disturbance::duplicate, prng)) {
        ++counts_.duplicated;
        arrivals.add(draw_delay(link, prng) + distance);
    }
    return arrivals;
}

bool Network::cut(Endpoint from, Endpoint to) const {
    return std::any_of(cuts_.begin(), cuts_.end(), [&](const auto& entry) {
        const Cut& cut = entry.second;
        if (cut.from.contains(from) && cut.to.contains(to)) return true;
        return !cut.one_way && cut.from.contains(to) && cut.to.contains(from);
    });
}

Network::CutId Network::add_cut(std::set<Endpoint> from, std::set<Endpoint> to, bool one_way) {
    cuts_.emplace(next_cut_, Cut{std::move(from), std::move(to), one_way});
    return next_cut_++;
}

void Network::remove_cut(CutId id) { cuts_.erase(id); }

Network::DisturbanceId Network::add_disturbance(const Disturbance& disturbance) {
    disturbances_.emplace(next_disturbance_, disturbance);
    return next_disturbance_++;
}

bool Network::disturbed_by(Chance Disturbance::*fault, Prng& prng) const {
    return std::any_of(disturbances_.begin(), disturbances_.end(),
                       [&](const auto& entry) { return (entry.second.*fault).happens(prng); });
}

void Network::set_distant(Endpoint server, Duration delay) {
    distant_server_ = server;
    distance_ = delay;
}

void Network::heal_steps() {
    cuts_.clear();
    std::erase_if(disturbances_, [](const auto& entry) { return !entry.second.of_swarm; });
}

void Network::heal() {
    cuts_.clear();
    disturbances_.clear();
    distance_ = {};
}

}  // namespace drover::sim
