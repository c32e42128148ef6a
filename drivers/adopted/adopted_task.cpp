#include "drivers/adopted/adopted_task.hpp"

#include "drivers/shared/os/record.hpp"

namespace drover::drivers {
namespace {

void add_process(Record& record, const std::string& name, const AdoptedTask::Helper& one) {
    record.add(name + "_pid", std::int64_t{one.process.pid});
    record.add(name + "_start_ticks", static_cast<std::int64_t>(one.process.start_ticks));
    record.add(name + "_boot", one.process.boot);
    record.add(name + "_socket", one.socket);
}

AdoptedTask::Helper process_in(const Record& record, const std::string& name) {
    return {{static_cast<pid_t>(record.number(name + "_pid")),
             static_cast<std::uint64_t>(record.number(name + "_start_ticks")),
             std::string{record.text(name + "_boot")}},
            std::string{record.text(name + "_socket")}};
}

}  // namespace

TaskHandle AdoptedTask::handle() const {
    Record record;
    add_process(record, "task", {process});
    record.add("container", container);
    record.add("pause_container", pause_container);
    record.add("task_dir", task_dir);
    record.add("node", node);
    add_process(record, "executor", executor);
    add_process(record, "container_logger", container_logger);
    add_process(record, "log_monitor", log_monitor);
    return {driver, std::string{adopted_handle_prefix} + record.encode()};
}

AdoptedTask AdoptedTask::of(const TaskHandle& handle) {
    const Record record =
        Record::parse(handle.opaque.substr(adopted_handle_prefix.size()), "handle")
            .value_or(Record{});
    const auto text = [&](const char* key) { return std::string{record.text(key)}; };
    return {handle.driver,
            process_in(record, "task").process,
            text("container"),
            text("pause_container"),
            text("task_dir"),
            text("node"),
            process_in(record, "executor"),
            process_in(record, "container_logger"),
            process_in(record, "log_monitor")};
}

}  // namespace drover::drivers
