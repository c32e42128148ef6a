// What all drivers share whose tasks are containers of an engine on this machine. A kind of them
// says what container a task asks for; everything after that is the same.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "drivers/shared/container/container_watch.hpp"
#include "drivers/shared/container/image_store.hpp"
#include "drivers/shared/container/name_files.hpp"
#include "drivers/shared/container/reports.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

struct ContainerOptions {
    EngineAddress address;
    std::string engine_name;  // among several of one driver; the handles of its tasks hold it
    Duration call_timeout = EngineApi::usual_timeout;
    ImageOptions images;
    bool remove_containers = true;
    // Containers of this node that no allocation knows any more.
    struct {
        bool enabled = true;
        Duration period = std::chrono::minutes{5};
        Duration grace = std::chrono::minutes{5};  // for those that were made just now
        bool dry_run = false;
    } dangling{};
    std::vector<std::string> warnings;  // of what the plugin block says in vain
    bool copies_output = true;
    bool tells_oom = true;  // the engine knows whether a container ended for want of memory
    bool checks_bind_sources = true;  // it refuses a bind mount whose source is missing
    bool follow_drops_lines = false;  // its stream of output has gaps once the container has ended
    // How long the exit code of a container that has ended is awaited from an engine that is away.
    Duration exit_timeout = std::chrono::seconds{30};
};

// A file or folder of the machine that the container sees.
struct ContainerBind {
    std::string source;  // relative: below the task's directory, or elsewhere in its allocation
    std::string target;
    std::string options;      // "ro,rslave"
    bool must_exist = false;  // otherwise a missing source becomes an empty folder
};

// What a task asks for, read from its config.
struct ContainerOrder {
    ImageWish image;
    std::vector<ContainerBind> binds;
    std::vector<std::string> named_volumes;  // of a volume driver: "name:/target"
    ConfigValue::List mounts;                // as the engine's API has them
    std::vector<std::string> devices;        // of the machine
    bool may_use_disks = false;              // among these
    ConfigValue::Object body;                // of the call that creates the container
    bool has_terminal = false;
    bool copies_output = true;
    std::string namespace_path;              // of the network to join; or none
    bool joins_task = false;                 // the network of another container of its allocation
    std::map<std::string, int> inner_ports;  // of port_map, by label
    bool advertises_ipv6 = false;
    NameFiles names;
    std::string init_program;  // as the container sees it; it runs first, and starts the task's
    int name_attempts = 5;
    std::vector<std::string> warnings{};  // of what the config asks for in vain
};

class HeldPlaces;

class ContainerDriver : public Driver {
public:
    ContainerDriver(std::string name, ContainerOptions options);
    ~ContainerDriver() override;

    Result<StartedTask> start(const TaskSpec& spec, ExitCallback on_exit) override;
    Result<std::optional<StartedTask>> attach(const TaskSpec& spec, ExitCallback on_exit) override;
    Result<Recovered> recover(const TaskHandle& handle, ExitCallback on_exit) override;
    void watch_output(const TaskHandle& handle, const OutputGapCallback& on_gap) override;
    Result<void> stop(const TaskHandle& handle, const std::string& signal,
                      Duration kill_timeout) override;
    Result<void> signal(const TaskHandle& handle, const std::string& name) override;
    Result<void> destroy(const TaskHandle& handle) override;
    Result<TaskStatus> inspect(const TaskHandle& handle) override;
    Result<std::unique_ptr<ExecSession>> exec(const TaskHandle& handle, const ExecCommand& command,
                                              ExecReceiver receiver) override;
    DriverCapabilities capabilities() const override { return {true, true, "image"}; }
    std::vector<std::string> warnings() const override { return options_.warnings; }
    void serve_node(const std::string& id) override;
    Result<void> validate(const TaskSpec& spec) const override;

    // The ContainerOptions::engine_name of the driver that made the handle.
    [[nodiscard]] static std::string engine_name_of(const TaskHandle& handle);

protected:
    // Touches no host.
    [[nodiscard]] virtual Result<ContainerOrder> order_of(const TaskSpec& spec) const = 0;
    // Puts the container into the network at order.namespace_path, which it names.
    [[nodiscard]] virtual Result<void> enter_network(const TaskSpec& spec, ContainerOrder& order,
                                                     const std::string& folder);
    // Removes what enter_network has started for the task, in this agent or in one that was killed.
    // The helper of a container that has started is removed together with that container.
    virtual void remove_network_helpers(const TaskSpec&) {}
    // The call that answers once the container has ended.
    [[nodiscard]] virtual std::string wait_path(const std::string& container) const {
        return "/containers/" + container + "/wait";
    }
    [[nodiscard]] EngineApi& engine() { return engine_; }
    // What the engine tells of itself at `path`, for the fingerprint.
    [[nodiscard]] Result<ConfigValue> describe(std::string path);

private:
    struct Task;  // what a handle holds

    [[nodiscard]] Task task_of(const TaskSpec& spec, const ContainerOrder& order) const;
    [[nodiscard]] Result<Task> task_of(const TaskHandle& handle) const;
    [[nodiscard]] Result<std::string> create(const std::string& name, const TaskSpec& spec,
                                             ContainerOrder& order);
    [[nodiscard]] Result<std::string> launch(const std::string& name, const TaskSpec& spec,
                                             ContainerOrder& order, const std::string& folder);
    [[nodiscard]] Result<std::string> run(const std::string& name, const TaskSpec& spec,
                                          ContainerOrder& order);
    void sweep_later();
    void sweep();
    void remove_strangers(const ConfigValue& containers);
    [[nodiscard]] Result<void> bind(const TaskSpec& spec, ContainerOrder& order,
                                    HeldPlaces& places) const;
    // The container of this very attempt, from before; what is left of others is removed.
    [[nodiscard]] Result<std::optional<ConfigValue>> find_earlier(const std::string& name,
                                                                  const TaskSpec& spec);
    [[nodiscard]] Result<StartedTask> follow(Task task, const TaskSpec& spec,
                                             const ContainerOrder& order, ExitCallback on_exit);
    [[nodiscard]] Result<void> watch(const Task& task, const ContainerProcess& process,
                                     ExitCallback on_exit);
    [[nodiscard]] std::shared_ptr<ContainerWatch> watch_of(const std::string& container);
    void report_gap(const std::string& container, const std::string& message);

    const std::string name_;
    const ContainerOptions options_;
    std::mutex watching_mutex_;  // taken before the other one
    std::mutex mutex_;
    std::map<std::string, std::shared_ptr<ContainerWatch>> watches_;  // by container
    std::map<std::string, OutputGapCallback> gap_callbacks_;          // likewise
    std::set<std::string> helpers_;  // whose network the watched containers have joined
    std::string node_id_;            // as the agent or a task tells it
    std::atomic<bool> has_answered_{false};
    Reports reports_;
    EngineApi engine_;  // its thread uses all of the above
    ImageStore images_;
};

}  // namespace drover::drivers
