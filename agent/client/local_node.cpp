#include "agent/client/local_node.hpp"

#include <utility>

#include "agent/client/fingerprint/container_runtimes.hpp"
#include "agent/client/fingerprint/meta.hpp"
#include "agent/client/fingerprint/node.hpp"
#include "agent/client/fingerprint/parallel_probes.hpp"
#include "agent/client/fingerprint/platform.hpp"
#include "agent/client/secret_plugins.hpp"
#include "agent/client/volumes/csi_host.hpp"
#include "agent/client/volumes/volume_plugins.hpp"
#include "agent/log/log.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/state/types.hpp"

namespace drover::agent {
namespace {

void replace_attributes(schema::Node& node, std::string_view prefix, std::string_view other_prefix,
                        const std::map<std::string, std::string>& found) {
    auto& all = *node.mutable_attributes();
    for (auto one = all.begin(); one != all.end();)
        one = one->key().starts_with(prefix) || one->key().starts_with(other_prefix)
                  ? all.erase(one)
                  : one + 1;
    schema::set_attributes(node, found);
}

}  // namespace

Result<void> LocalNode::fingerprint(const std::string& http_address, ParallelProbes& probes,
                                    bool is_complete) {
    slow_probes_begun_ = is_complete;
    if (is_complete) completed_.set_value();
    auto node = describe_node(config_, http_address, probes);
    if (!node) return tl::unexpected{node.error()};
    node_ = std::move(*node);
    schema::set_attributes(*node_, volumes::fingerprint(volumes::Directories{config_}));
    schema::set_attributes(*node_, fingerprint_secret_providers(config_));
    const auto platform = fingerprint_platform(config_);
    lacks_platform_ = !platform;
    if (lacks_platform_)
        log(LogLevel::warn, "client.fingerprint",
            "cloud " + config_.cloud + ": " + platform.error().message +
                "; the platform attributes stay as they were until a retry succeeds");
    schema::set_attributes(*node_, platform ? *platform : saved_platform(config_));
    if (volumes::runs_csi_plugins) schema::set_attributes(*node_, {{schema::csi_attribute, "1"}});
    unanswered_plugins_ = probes.unanswered_plugins();
    auto meta = load_node_meta(config_);
    if (!meta) return tl::unexpected{meta.error()};
    meta_ = std::move(*meta);
    meta_.fill(*node_);
    id_ = state::to_uuid(node_->id());
    name_ = node_->name();
    return {};
}

void LocalNode::complete_in_background() {
    if (!std::exchange(slow_probes_begun_, true)) work_.deliver([this] { run_slow_probes(); });
}

void LocalNode::run_slow_probes() {
    ParallelProbes rest{config_.client.network.plugin_path, drivers_, ParallelProbes::Which::slow};
    const RuntimeFingerprints found = rest.drivers();
    const auto plugins = rest.plugins();
    update([&](schema::Node& node) {
        schema::set_attributes(node, plugins);
        unanswered_plugins_ = rest.unanswered_plugins();
        (void)update_runtimes(node, found);
    });
    completed_.set_value();
}

std::shared_ptr<const schema::Node> LocalNode::current() const {
    const std::lock_guard lock{mutex_};
    return node_;
}

std::shared_ptr<const schema::Node> LocalNode::complete_within(Duration timeout) const {
    (void)completion_.wait_for(timeout);
    return current();
}

void LocalNode::update(const std::function<void(schema::Node&)>& change) {
    const std::lock_guard lock{mutex_};
    auto node = std::make_shared<schema::Node>(*node_);
    change(*node);
    if (node->SerializeAsString() == node_->SerializeAsString()) return;
    node_ = std::move(node);
    engine_.deliver(client::NodeChanged{node_});
}

void LocalNode::moved(const std::string& http_address) {
    update([&](schema::Node& node) { renew_network(node, config_, http_address); });
}

void LocalNode::reload_plugin_programs() {
    work_.deliver([this] {
        auto found = volumes::fingerprint(volumes::Directories{config_});
        found.merge(fingerprint_secret_providers(config_));
        update([&](schema::Node& node) {
            replace_attributes(node, "plugins.host_volume.", "plugins.secrets.", found);
        });
    });
}

void LocalNode::refresh_runtimes() {
    const RuntimeFingerprints runtimes = fingerprint_runtimes(drivers_);
    update([&](schema::Node& node) {
        if (!update_runtimes(node, runtimes)) node = *node_;
    });
}

void LocalNode::retry_network_plugins() {
    std::unique_lock lock{mutex_};
    const std::set<std::string> names = std::exchange(unanswered_plugins_, {});
    if (names.empty()) return;
    lock.unlock();
    const auto found = network::ask_plugins(config_.client.network.plugin_path, names);
    for (const auto& [name, version] : found.attributes)
        log(LogLevel::info, "client.network", "a retry has found " + name + " = " + version);
    update([&](schema::Node& node) {
        for (const auto& [name, error] : found.unanswered) unanswered_plugins_.insert(name);
        schema::set_attributes(node, found.attributes);
    });
}

Result<void> LocalNode::retry_platform() {
    return fingerprint_platform(config_).map([this](const auto& found) {
        update([&](schema::Node& node) {
            replace_attributes(node, "platform.", "unique.platform.", found);
        });
    });
}

Result<void> LocalNode::change_meta(const std::string& changes) {
    auto meta = meta_.changed(changes);
    if (!meta) return tl::unexpected{meta.error()};
    if (auto saved = save_node_meta(config_, *meta); !saved) return saved;
    meta_ = std::move(*meta);
    update([&](schema::Node& node) { meta_.fill(node); });
    return {};
}

}  // namespace drover::agent
