#include "drivers/shared/executor/run_directory.hpp"

#include <cerrno>

#include "drivers/shared/os/record.hpp"
#include "io/os/directory.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t record_size_max = 65536;
constexpr const char* executor_file = "executor";
constexpr const char* task_file = "task";
constexpr const char* exit_file = "exit";
constexpr const char* reserved_file = "exit.reserved";
constexpr std::int64_t reserved_size = 4096;

void add_process(Record& record, const ProcessId& process) {
    record.add("pid", std::int64_t{process.pid});
    record.add("start_ticks", static_cast<std::int64_t>(process.start_ticks));
    record.add("boot", process.boot);
}

ProcessId process_in(const Record& record) {
    return {static_cast<pid_t>(record.number("pid")),
            static_cast<std::uint64_t>(record.number("start_ticks")),
            std::string{record.text("boot")}};
}

std::optional<Record> load(const std::string& path) {
    const auto bytes = read_file(path, record_size_max);
    if (!bytes) return std::nullopt;
    const auto record = Record::parse(*bytes, path);
    return record ? std::optional{*record} : std::nullopt;
}

}  // namespace

bool RunDirectory::exists() const { return ::access(path_.c_str(), F_OK) == 0; }

Result<UniqueFd> RunDirectory::lock() {
    const std::string path = file(executor_file);
    UniqueFd held = open_private(os::working_directory, path, O_RDWR);
    if (!held.valid()) return fail_errno("cannot open", path, errno);
    if (os::try_lock(held.get(), os::Lock::exclusive)) return held;
    if (errno != EAGAIN) return fail_errno("cannot lock", path, errno);
    return fail(Errc::conflict, path + " is locked: this attempt is being run already");
}

Result<void> RunDirectory::store_executor(int lock_fd) const {
    const auto self = identify(::getpid());
    if (!self) return fail(Errc::internal, "cannot read /proc/self/stat; mount /proc");
    Record record;
    add_process(record, *self);
    // In place: the lock is on this file, and replacing the file would leave the lock behind.
    if (!os::resize_file(lock_fd, 0)) return fail_errno("cannot write", path_, errno);
    return write_fully(lock_fd, record.encode(), file(executor_file));
}

Result<void> RunDirectory::store_task(const TaskRecord& task) const {
    Record record;
    add_process(record, task.process);
    record.add("started_at", task.started_at.value());
    record.add("alloc_id", task.alloc_id);
    for (const auto& folder : task.control_group) record.add("control_group", folder);
    // Not synced: a power loss ends the process that it is about.
    return replace_file(path_, task_file, record.encode(), Durability::process_crash);
}

Result<void> RunDirectory::reserve_exit() const {
    const std::string path = file(reserved_file);
    const UniqueFd room = open_private(os::working_directory, path, O_WRONLY);
    if (!room.valid()) return fail_errno("cannot create", path, errno);
    if (!os::reserve_space(room.get(), reserved_size))
        return fail_errno("cannot reserve room for", path, errno);
    return {};
}

Result<void> RunDirectory::store_exit(const TaskExit& exit) const {
    Record record;
    record.add("exit_code", std::int64_t{exit.exit_code});
    record.add("signal", std::int64_t{exit.signal});
    record.add("oom_killed", std::int64_t{exit.oom_killed ? 1 : 0});
    record.add("error", exit.error);
    record.add("finished_at", exit.finished_at.value());
    const std::string bytes = record.encode();
    const std::string path = file(reserved_file);
    const UniqueFd room{os::open_file(path, O_WRONLY | os::no_follow)};
    if (!room.valid()) return replace_file(path_, exit_file, bytes, Durability::power_loss);
    if (auto written = write_fully(room.get(), bytes, path); !written) return written;
    if (!os::resize_file(room.get(), static_cast<std::int64_t>(bytes.size())) ||
        !os::sync_file(room.get()) || !os::rename_file(path, file(exit_file))) {
        return fail_errno("cannot store", path, errno);
    }
    const UniqueFd directory{os::open_file(path_, O_RDONLY | os::only_directory)};
    if (!directory.valid() || !os::sync_file(directory.get())) {
        return fail_errno("cannot sync", path_, errno);
    }
    return {};
}

bool RunDirectory::executor_lives() const {
    const UniqueFd looked_at{os::open_file(file(executor_file), O_RDWR | os::no_follow)};
    return looked_at.valid() && os::is_locked(looked_at.get());
}

std::optional<ProcessId> RunDirectory::executor() const {
    const auto record = load(file(executor_file));
    return record ? std::optional{process_in(*record)} : std::nullopt;
}

std::optional<TaskRecord> RunDirectory::task() const {
    const auto record = load(file(task_file));
    if (!record) return std::nullopt;
    return TaskRecord{process_in(*record), WallTime{record->number("started_at")},
                      std::string{record->text("alloc_id")}, record->all("control_group")};
}

std::optional<TaskExit> RunDirectory::exit() const {
    const auto record = load(file(exit_file));
    if (!record) return std::nullopt;
    return TaskExit{static_cast<int>(record->number("exit_code")),
                    static_cast<int>(record->number("signal")), record->number("oom_killed") != 0,
                    std::string{record->text("error")}, WallTime{record->number("finished_at")}};
}

}  // namespace drover::drivers
