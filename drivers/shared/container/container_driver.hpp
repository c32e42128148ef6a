// The base class of drivers that run tasks in a local container runtime. A subclass translates a
// task into a container spec, and this class manages the container's lifecycle.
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
#include "drivers/shared/container/files/name_files.hpp"
#include "drivers/shared/container/images/image_store.hpp"
#include "drivers/shared/plugin/driver.hpp"
#include "io/runtime/strand.hpp"

namespace drover::drivers {

struct ContainerOptions {
    RuntimeAddress address;
    std::string runtime_name;  // identifies one of a driver's runtimes; stored in task handles
    Duration call_timeout = RuntimeApi::default_timeout;
    ImageOptions images;
    bool remove_containers = true;
    // Garbage collection of this node's containers that no longer belong to an allocation.
    struct {
        bool enabled = true;
        Duration period = std::chrono::minutes{5};
        Duration grace = std::chrono::minutes{5};  // younger containers are kept
        bool dry_run = false;
    } dangling{};
    std::vector<std::string> warnings;  // about plugin options that have no effect
    bool copies_output = true;
    bool reports_oom = true;              // the runtime reports OOM kills
    bool checks_bind_sources = true;      // the runtime rejects a bind whose source is missing
    bool follow_drops_lines = false;      // followed logs lose lines once the container exits
    bool frames_terminal_output = false;  // the runtime has Podman's own route for logs
    // How long to wait for an unreachable runtime to report the exit code of an exited container.
    Duration exit_timeout = std::chrono::seconds{30};
};

// A host file or directory that is bind-mounted into the container.
struct ContainerBind {
    std::string source;  // if relative, starts at the task directory and stays in the allocation
    std::string target;
    std::string options;      // such as "ro,rslave"
    bool must_exist = false;  // if false, a missing source is created as an empty directory
};

// The container that a task's driver config describes.
struct ContainerSpec {
    ImageRequest image;
    std::vector<ContainerBind> binds;
    std::vector<std::string> named_volumes;  // "name:/target", for a volume driver
    ConfigValue::List mounts;                // in the format of the runtime's API
    std::vector<std::string> devices;        // host device paths
    bool may_use_disks = false;              // whether `devices` may include block devices
    ConfigValue::Object body;                // body of the create request
    bool has_terminal = false;
    bool copies_output = true;
    std::string namespace_path;              // network namespace to join, or empty
    bool joins_task = false;                 // joins the network of another task in the allocation
    std::map<std::string, int> inner_ports;  // container ports from port_map, by label
    bool advertises_ipv6 = false;
    NameFiles names;
    std::string init_program;  // path in the container of a program that wraps the entrypoint
    int name_attempts = 5;
    std::vector<std::string> warnings{};  // about config keys that have no effect
};

class PinnedPaths;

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

    // Returns the ContainerOptions::runtime_name of the driver that created the handle.
    [[nodiscard]] static std::string runtime_name_of(const TaskHandle& handle);
    // Returns a handle for a container that another program has started, and whose output it
    // copies.
    [[nodiscard]] static TaskHandle foreign_handle(const std::string& driver,
                                                   const std::string& container,
                                                   const std::string& folder,
                                                   const std::string& node);

protected:
    // Translates the task's driver config into a container spec. Must not access the host.
    [[nodiscard]] virtual Result<ContainerSpec> order_of(const TaskSpec& spec) const = 0;
    // Arranges for the container to join the network namespace at order.namespace_path.
    [[nodiscard]] virtual Result<void> enter_network(const TaskSpec& spec, ContainerSpec& order,
                                                     const std::string& folder);
    // Removes the helper containers that enter_network() started for the task, even in an earlier
    // agent process. Once the task's container has started, its helper is removed with it instead.
    virtual void remove_network_helpers(const TaskSpec&) {}
    // Returns the path of the API call that blocks until the container exits.
    [[nodiscard]] virtual std::string wait_path(const std::string& container) const {
        return "/containers/" + container + "/wait";
    }
    [[nodiscard]] RuntimeApi& engine() { return runtime_; }
    // Fetches information about the runtime from `path`, for fingerprinting.
    [[nodiscard]] Result<ConfigValue> describe(std::string path);

private:
    struct Task;  // the decoded contents of a task handle

    [[nodiscard]] Task task_of(const TaskSpec& spec, const ContainerSpec& order) const;
    [[nodiscard]] Result<Task> task_of(const TaskHandle& handle) const;
    [[nodiscard]] Result<std::string> create(const std::string& name, const TaskSpec& spec,
                                             ContainerSpec& order);
    [[nodiscard]] Result<std::string> launch(const std::string& name, const TaskSpec& spec,
                                             ContainerSpec& order, const std::string& folder);
    [[nodiscard]] Result<std::string> run(const std::string& name, const TaskSpec& spec,
                                          ContainerSpec& order);
    void sweep_later();
    void sweep();
    void remove_dangling(const ConfigValue& containers);
    [[nodiscard]] Result<void> bind(const TaskSpec& spec, ContainerSpec& order,
                                    PinnedPaths& places) const;
    // Returns the container if this same attempt has already started it. A container left over from
    // another attempt is removed.
    [[nodiscard]] Result<std::optional<ConfigValue>> find_earlier(const std::string& name,
                                                                  const TaskSpec& spec);
    [[nodiscard]] Result<StartedTask> follow(Task task, const TaskSpec& spec,
                                             const ContainerSpec& order, ExitCallback on_exit);
    [[nodiscard]] Result<void> watch(const Task& task, const ContainerProcess& process,
                                     ExitCallback on_exit);
    [[nodiscard]] std::shared_ptr<ContainerWatch> watch_of(const std::string& container);
    void report_gap(const std::string& container, const std::string& message);

    const std::string name_;
    const ContainerOptions options_;
    std::mutex watching_mutex_;  // locked before mutex_
    std::mutex mutex_;
    std::map<std::string, std::shared_ptr<ContainerWatch>> watches_;  // by container ID
    std::map<std::string, OutputGapCallback> gap_callbacks_;          // by container ID
    std::set<std::string> helpers_;  // IDs of the network helpers of watched containers
    std::string node_id_;            // set by serve_node() or taken from a task
    std::atomic<bool> has_answered_{false};
    // Exit callbacks may call back into the driver, which would deadlock on the strand of its
    // HTTP client.
    io::Strand reports_;
    RuntimeApi runtime_;  // declared late, because its thread uses the members above
    ImageStore images_;
};

}  // namespace drover::drivers
