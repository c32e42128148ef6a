#include "agent/daemon/own_addresses.hpp"

#include <utility>

#include "agent/config/release.hpp"
#include "agent/config/tls.hpp"
#include "agent/log/log.hpp"
#include "engine/schema/server.pb.h"

namespace drover::agent {
namespace {

std::string advertised_text(const Addressing& addresses) {
    return "HTTP at " + addresses.http.advertised + ", RPC at " + addresses.rpc.advertised +
           ", serf at " + addresses.serf.advertised;
}

}  // namespace

Result<void> OwnAddresses::choose() {
    if (auto read = io::read_interfaces()) {
        interfaces_ = std::move(*read);
    } else {
        log(LogLevel::warn, "agent",
            read.error().message + "; set bind_addr to an address that others can reach");
    }
    auto found = find_addresses(config_, interfaces_, io::has_ipv6());
    if (!found) return tl::unexpected{found.error()};
    addressing_ = std::move(*found);
    for (const auto& warning : addressing_.warnings) log(LogLevel::warn, "agent", warning);
    for (const auto& warning : security_warnings(config_, addressing_))
        log(LogLevel::warn, "agent", warning);
    return {};
}

void OwnAddresses::describe_server(const Uuid& id, std::uint64_t raft_id) {
    const Addressing where = current();
    auto info = std::make_shared<schema::ServerInfo>();
    info->set_raft_id(raft_id);
    info->set_id(id.raw());
    info->set_name(config_.name + "." + config_.region);
    info->set_address(where.rpc.advertised);
    info->set_serf_address(where.serf.advertised);
    info->set_http_address(where.http.advertised);
    info->set_region(config_.region);
    info->set_datacenter(config_.datacenter);
    info->set_release(std::string{release});
    info->set_raft_protocol(config_.server.raft_protocol);
    info->set_schedulers(config_.server.num_schedulers);
    self_ = std::move(info);
}

void OwnAddresses::watch(OnChange on_change) {
    auto started = io::InterfaceWatch::start(
        interfaces_, [this, on_change = std::move(on_change)](const io::Interfaces& now) {
            interfaces_changed(now, on_change);
        });
    if (started) {
        watch_ = std::move(*started);
    } else {
        log(LogLevel::warn, "agent",
            started.error().message + "; restart this agent when they change");
    }
}

Addressing OwnAddresses::current() const {
    const std::lock_guard lock{mutex_};
    return addressing_;
}

server::ServerInfoPtr OwnAddresses::self() const {
    const std::lock_guard lock{mutex_};
    return self_;
}

void OwnAddresses::set_schedulers(std::uint32_t count,
                                  const std::function<void(server::ServerInfoPtr)>& publish) {
    const std::lock_guard lock{mutex_};
    auto info = std::make_shared<schema::ServerInfo>(*self_);
    info->set_schedulers(count);
    self_ = std::move(info);
    publish(self_);
}

void OwnAddresses::interfaces_changed(const io::Interfaces& now, const OnChange& on_change) {
    const Addressing before = current();
    auto settled = io::settled(interfaces_, now);
    if (!settled) {
        log(LogLevel::warn, "agent", "this machine has no address that others could reach now");
        return on_change(Change::none_left);
    }
    interfaces_ = std::move(*settled);
    auto found = find_addresses(config_, interfaces_, io::has_ipv6());
    if (!found) return log(LogLevel::warn, "agent", found.error().message);
    if (found->rpc.listen != before.rpc.listen && config_.server.enabled) {
        log(LogLevel::warn, "agent",
            "this agent is still listening at " + before.rpc.listen.front() +
                ": restart it to listen at " + found->rpc.listen.front());
    }
    found->http.listen = before.http.listen;
    found->rpc.listen = before.rpc.listen;
    found->serf.listen = before.serf.listen;
    {
        const std::lock_guard lock{mutex_};
        addressing_ = *found;
        if (self_) {
            auto info = std::make_shared<schema::ServerInfo>(*self_);
            info->set_address(found->rpc.advertised);
            info->set_serf_address(found->serf.advertised);
            info->set_http_address(found->http.advertised);
            self_ = std::move(info);
        }
    }
    const bool has_moved = advertised_text(*found) != advertised_text(before);
    if (has_moved) {
        log(LogLevel::info, "agent",
            "the addresses of this machine have changed; the agent now advertises: " +
                advertised_text(*found));
    }
    on_change(has_moved ? Change::moved : Change::same_advertised);
}

}  // namespace drover::agent
