#include "agent/migration/takeover.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>

#include "agent/client/disk/unclaimed_folders.hpp"
#include "agent/client/network/task_network.hpp"
#include "agent/client/volumes/csi_host.hpp"
#include "agent/crypto/digests.hpp"
#include "agent/log/log.hpp"
#include "agent/migration/adopted_tokens.hpp"
#include "agent/migration/nomad_processes.hpp"
#include "agent/migration/task_files.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "engine/base/strings.hpp"
#include "engine/client/csi_paths.hpp"
#include "engine/migration/adoption.hpp"
#include "engine/state/rules/group_index.hpp"
#include "io/disk/whole_file.hpp"
#include "io/os/file_status.hpp"
#include "io/runtime/clock.hpp"
#include "io/store/store.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t nomad_state_bytes_max = std::size_t{2} << 30, id_file_bytes_max = 128;

constexpr const char* state_sum_name = "/nomad-state.sha256";

bool has_ended(const schema::Allocation& row) {
    return !row.task_states().empty() &&
           std::ranges::count(row.task_states(), "dead", &schema::TaskState::state) ==
               row.task_states_size();
}

class Takeover {
public:
    Takeover(const Config& config, ExternalClusters clusters, const Uuid& node, std::string secret)
        : config_{config},
          node_{node},
          secret_{std::move(secret)},
          tokens_{config, std::move(clusters)},
          adoption_{node, io::wall_now(), jobs_} {}

    Result<io::KvBatch> run(const migration::NomadNode& node) {
        std::set<std::string> ids;
        for (const migration::NomadAllocation& one : node.allocations) {
            const std::string id = state::to_uuid(one.row.id()).text();
            ids.insert(id);
            if (auto done = prepare(one); !done)
                return fail(done.error().code, "allocation " + id + ": " + done.error().message);
        }
        for (const migration::NomadAllocation& one : node.allocations) record(one);
        mark_unclaimed_folders(config_.alloc_dir(), ids);
        Result<void> done = tokens_.add_services_of(ids);
        if (done && node.meta.object() != nullptr)
            done = io::write_file_durably(config_.client_dir() + "/node_meta.json",
                                          schema::print_json(node.meta));
        adoption_.await_release();
        io::KvBatch batch;
        for (const auto& [key, value] : adoption_.finish()) batch.put(key, *value);
        return done.map([&] { return std::move(batch); });
    }

private:
    Result<void> prepare(const migration::NomadAllocation& one) {
        const Uuid id = state::to_uuid(one.row.id());
        const auto row = std::make_shared<const schema::Allocation>(one.row);
        const auto job = std::make_shared<const client::SharedJob>(*one.job);
        const schema::TaskGroup& group = *state::indexed_group(one.job, row->task_group());
        for (const schema::Task& block : group.tasks()) {
            if (!drivers::is_plain_name(block.name()))
                return fail(Errc::corrupt, "a task's name cannot be a folder");
            const drivers::AllocDir directory{config_.alloc_dir(), id.text()};
            // Nomad builds a task's folder only at its start. An error here fails only that start.
            if (!has_ended(*row) && !os::status_of(directory.task(block.name()), os::no_follow))
                (void)directory.build().and_then(
                    [&] { return directory.build_task(block.name(), block.user()); });
            if (auto done = protect_task_folder(directory.task(block.name())); !done) return done;
            const migration::NomadTask& task = one.tasks.at(block.name());
            if (has_ended(*row) || !task.has_handle) continue;
            const client::StartTask start{{id, block.name(), 1}, row, job, {one.job, &block}, {}};
            Result<void> done = adopt_task_files(config_, start, task, secret_).and_then([&] {
                return tokens_.add_task(start);
            });
            if (done && !group.networks().empty()) {
                network::NetworkSpec spec =
                    network_spec({id, {}, row, {one.job, &group.networks(0)}});
                spec.hostname = task.hostname;
                done = network::Networks{config_.client.network, config_.client_dir() + "/networks"}
                           .adopt(spec, task.network_namespace);
            }
            if (!done) return done;
        }
        return {};
    }

    void record(const migration::NomadAllocation& one) {
        const Uuid id = state::to_uuid(one.row.id());
        schema::Allocation row = one.row;
        row.set_alloc_modify_index(0);  // the servers' copy replaces it, whatever its index
        adoption_.add(std::move(row), one.job,
                      [&](const schema::TaskState& task) { return process_of(one, task); });
        if (has_ended(one.row)) return;
        for (const migration::NomadCsiMount& mount : one.mounts) {
            const std::string& target = mount.binding.host_path();
            const std::string usage =
                mount.binding.csi().volume_id() + target.substr(target.rfind('/'));
            const std::string plugin = client::csi_plugin_directory(
                volumes::csi_directory(config_.data_dir), mount.binding.csi().plugin_id());
            // Older versions of Nomad leave out the namespace.
            const std::string old_path = "/staging/" + usage;
            adoption_.add_mount(id, mount,
                                os::status_of(plugin + old_path)
                                    ? old_path
                                    : "/staging/" + one.row.namespace_() + "/" + usage);
        }
    }

    [[nodiscard]] migration::Adoption::Process process_of(const migration::NomadAllocation& one,
                                                          const schema::TaskState& state) const {
        const auto found = one.tasks.find(state.task());
        if (found == one.tasks.end() || !found->second.has_handle) return {};
        const migration::NomadTask& recorded = found->second;
        const auto& blocks = state::indexed_group(one.job, one.row.task_group())->tasks();
        const std::string id = state::to_uuid(one.row.id()).text();
        drivers::AdoptedTask task{
            std::ranges::find(blocks, state.task(), &schema::Task::name)->driver(),
            {},
            recorded.container,
            state.state() == "dead" ? "" : recorded.pause_container,
            drivers::AllocDir{config_.alloc_dir(), id}.task(state.task()),
            node_.text()};
        find_processes(recorded, id, task);
        if (state.state() == "dead") task.process = {};
        return {{task.driver, task.handle().opaque}, recorded.network};
    }

    const Config& config_;
    Uuid node_;
    std::string secret_;
    AdoptedTokens tokens_;
    migration::Adoption::Jobs jobs_;
    migration::Adoption adoption_;
};

Result<Uuid> copy_id(const Config& config, const std::string& name) {
    const auto text = io::read_whole_file(config.nomad_client_dir + name, id_file_bytes_max);
    if (!text) return tl::unexpected{text.error()};
    const auto id = Uuid::from_text(trimmed(*text));
    if (!id) return fail(Errc::corrupt, config.nomad_client_dir + name + " holds no UUID");
    return io::write_file_durably(config.client_dir() + name, id->text() + "\n").map([&] {
        return *id;
    });
}

Result<void> adopt_node(const Config& config, const std::string& state, io::RocksStore& store) {
    const auto node = migration::read_nomad_node(state);
    if (!node) return tl::unexpected{node.error()};
    const auto id = copy_id(config, "/client-id"), secret = copy_id(config, "/secret-id");
    if (!id || !secret) return tl::unexpected{(id ? secret : id).error()};
    auto batch = external::usable_clusters(config).and_then([&](const ExternalClusters& clusters) {
        return Takeover{config, clusters, *id, secret->text()}.run(*node);
    });
    if (!batch) return tl::unexpected{batch.error()};
    return store.write(std::move(*batch)).map([&] {
        log(LogLevel::info, "client.takeover",
            "adopted " + std::to_string(node->allocations.size()) + " allocations from Nomad");
    });
}

Result<void> adopt_once(const Config& config, const std::string& state) {
    const auto store = io::RocksStore::open(config.client_dir() + "/state");
    if (!store) return tl::unexpected{store.error()};
    bool is_empty = true;
    if (auto read = (*store)->for_each(
            "", "", [&](std::string_view, std::string_view) { return is_empty = false; });
        !read)
        return read;
    const std::string sum = login::sha256_of(state),
                      sum_file = config.client_dir() + state_sum_name;
    if (is_empty)
        return io::write_file_durably(sum_file, sum).and_then([&] {
            return adopt_node(config, state, **store);
        });
    if (io::read_file(sum_file, 0, sum.size()) == sum) return {};
    return fail(Errc::conflict,
                "Nomad has run since the takeover; run `drover operator migrate undo` to take over "
                "again, or remove the file to keep Drover's state");
}

}  // namespace

Result<drivers::UniqueFd> take_over_from_nomad(const Config& config) {
    if (const auto pid = find_nomad_client())
        log(LogLevel::warn, "client",
            "a Nomad client runs on this machine (process " + std::to_string(*pid) +
                "), and will remove Drover's containers and Consul services; stop one of the two");
    if (!config.takes_over) return drivers::UniqueFd{};
    const std::string file = config.nomad_client_dir + "/state.db";
    drivers::UniqueFd lock{::open(file.c_str(), O_RDONLY | O_CLOEXEC)};
    if (!lock.valid() && errno != ENOENT)
        return drivers::fail_errno("take_over: cannot open", file, errno);
    if (!lock.valid()) {
        log(LogLevel::info, "client.takeover",
            "there is no " + file + ", so no task is adopted now");
        return lock;
    }
    const Result<void> done =
        ::flock(lock.get(), LOCK_SH | LOCK_NB) != 0
            ? fail(Errc::conflict, "Nomad's client still runs; stop it first")
            : io::read_whole_file(file, nomad_state_bytes_max)
                  .and_then([&](const std::string& state) { return adopt_once(config, state); });
    if (!done) return fail(done.error().code, "take_over: " + file + ": " + done.error().message);
    return lock;
}

bool is_back_with_nomad(const Config& config) {
    if (!config.takes_over) return false;
    const auto sum = io::read_whole_file(config.client_dir() + state_sum_name, id_file_bytes_max);
    const auto state =
        io::read_whole_file(config.nomad_client_dir + "/state.db", nomad_state_bytes_max);
    return sum && state && login::sha256_of(*state) != *sum;
}

}  // namespace drover::agent
