#include "drivers/docker/network_joiner.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <thread>

#include "drivers/shared/container/container_labels.hpp"
#include "engine/base/percent_encoding.hpp"
#include "io/os/files/posix.hpp"

// Embeds the compiled join_network.c.
__asm__(
    ".section .rodata\n"
    ".global drover_join_network\n"
    ".global drover_join_network_end\n"
    "drover_join_network:\n"
    ".incbin \"" DROVER_JOIN_NETWORK
    "\"\n"
    "drover_join_network_end:\n"
    ".previous\n");
extern "C" const char drover_join_network[];      // NOLINT
extern "C" const char drover_join_network_end[];  // NOLINT

namespace drover::drivers {
namespace {

constexpr const char* program = "join-network";
constexpr const char* joiner_label = "drover.joins";
constexpr auto join_timeout = std::chrono::seconds{10};
constexpr auto poll_interval = std::chrono::milliseconds{2};

std::string owner_of(const TaskSpec& spec) { return spec.alloc_id + "/" + spec.task; }

Result<void> write_program(const std::string& folder) {
    if (auto made = make_directories(folder); !made) return made;
    const std::string_view bytes{drover_join_network, drover_join_network_end};
    return replace_file(folder, program, bytes, Durability::process_crash, 0755);
}

ino_t namespace_at(const std::string& path) {
    struct stat info{};
    return ::stat(path.c_str(), &info) == 0 ? info.st_ino : 0;
}

Result<void> wait_for(RuntimeApi& engine, const std::string& container,
                      const std::string& network) {
    const auto deadline = std::chrono::steady_clock::now() + join_timeout;
    const auto state = engine.get("/containers/" + container + "/json");
    if (!state) return tl::unexpected{state.error()};
    const std::string place =
        "/proc/" + std::to_string(number_in(*state, {"State", "Pid"})) + "/ns/net";
    while (namespace_at(place) != namespace_at(network)) {
        const bool ended = namespace_at(place) == 0;
        if (ended || std::chrono::steady_clock::now() > deadline) {
            // Return a retryable error, since the machine may only be busy.
            return fail(Errc::timed_out, "the container cannot join the network at " + network);
        }
        std::this_thread::sleep_for(poll_interval);
    }
    return {};
}

}  // namespace

Result<std::string> start_network_joiner(RuntimeApi& engine, const TaskSpec& spec,
                                         const std::string& image, const std::string& folder,
                                         const std::string& hostname) {
    if (auto written = write_program(folder); !written) return tl::unexpected{written.error()};
    const std::string& network = spec.network.namespace_path;
    const ConfigValue::Object host{
        {"NetworkMode", "none"},
        {"CapDrop", ConfigValue::List{"ALL"}},
        {"CapAdd", ConfigValue::List{"SYS_ADMIN"}},
        {"Binds", ConfigValue::List{folder + "/" + program + ":/drover-join:ro",
                                    network + ":/drover-network:ro"}}};
    // Disable the image's health check, which would run with SYS_ADMIN.
    const ConfigValue::Object no_check{{"Test", ConfigValue::List{"NONE"}}};
    ConfigValue::Object labels = labels_of(spec, {});
    labels[joiner_label] = owner_of(spec);
    const auto made = engine.post(
        "/containers/create", ConfigValue::Object{{"Image", image},
                                                  {"User", "0"},
                                                  {"Hostname", hostname},
                                                  {"Entrypoint", ConfigValue::List{"/drover-join"}},
                                                  {"Cmd", ConfigValue::List{}},
                                                  {"Healthcheck", no_check},
                                                  {"StopSignal", "SIGKILL"},
                                                  {"Labels", labels},
                                                  {"HostConfig", host}});
    if (!made) return tl::unexpected{made.error()};
    std::string container = text_in(*made, {"Id"});
    Result<void> ready = engine.post("/containers/" + container + "/start").map([](auto&&) {});
    if (ready) ready = wait_for(engine, container, network);
    if (ready) return container;
    return tl::unexpected{ready.error()};
}

void remove_network_joiners(RuntimeApi& engine, const TaskSpec& spec) {
    const ConfigValue::List labels{std::string{joiner_label} + "=" + owner_of(spec)};
    const std::string filters = to_json(ConfigValue::Object{{"label", labels}});
    const auto found = engine.get("/containers/json?all=1&filters=" + percent_encoded(filters));
    if (!found) return;
    for (const ConfigValue& joiner : list_in(*found, {}))
        (void)engine.remove("/containers/" + text_in(joiner, {"Id"}) + "?force=1&v=1");
}

}  // namespace drover::drivers
