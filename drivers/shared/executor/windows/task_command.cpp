#include "drivers/shared/executor/windows/task_command.hpp"

#include "io/os/processes/windows/child.hpp"

#include <dpapi.h>

#include "drivers/shared/executor/local_command.hpp"
#include "io/os/path.hpp"
#include "io/os/processes/windows/command_line.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t order_bytes_max = std::size_t{64} << 20;

void use_backslashes(const TaskOrder& order, std::string& text) {
    const std::string allocation = order.task_dir.substr(0, order.task_dir.rfind('/'));
    for (const std::string& folder :
         {order.task_dir + "/local", order.task_dir + "/secrets", allocation + "/alloc"}) {
        for (auto at = text.find(folder); at != std::string::npos; at = text.find(folder, at + 1))
            text.replace(at, folder.size(), with_backslashes(folder));
    }
}

std::vector<std::string> search_path(const TaskOrder& order) {
    std::string path;
    for (const std::string& variable : order.environment) {
        if (os::matches_glob("PATH", variable.substr(0, variable.find('='))))
            path = variable.substr(variable.find('=') + 1);
    }
    std::vector<std::string> folders = folders_in_path(path);
    folders.insert(folders.begin(), {order.task_dir + "/local", order.task_dir});
    return folders;
}

// `convert` is CryptProtectData() or CryptUnprotectData().
template <class Convert>
Result<std::string> converted(std::string bytes, Convert convert, const char* what) {
    DATA_BLOB in{static_cast<DWORD>(bytes.size()), reinterpret_cast<BYTE*>(bytes.data())}, out{};
    if (!convert(&in, nullptr, nullptr, nullptr, nullptr, CRYPTPROTECT_UI_FORBIDDEN, &out)) {
        const DWORD error = ::GetLastError();
        return os::fail_windows(error, std::string{"cannot "} + what + " the task's environment");
    }
    bytes.assign(reinterpret_cast<char*>(out.pbData), out.cbData);
    ::LocalFree(out.pbData);
    return bytes;
}

}  // namespace

// Windows runs a file because of its suffix.
void make_local_command_executable(const TaskOrder& /*order*/) {}

Result<Spawn> plan_in_task(const TaskOrder& order, std::vector<std::string> command) {
    const std::string program = find_program(command.front(), search_path(order));
    if (program.empty()) {
        return fail(Errc::not_found,
                    "command \"" + command.front() +
                        "\" was not found in the task's directory or in its PATH; it must be a "
                        ".exe, .com, .bat or .cmd file");
    }
    Spawn plan{.command = std::move(command),
               .environment = order.environment,
               .directory = order.directory};
    plan.command.front() = program;
    for (std::string& word : plan.command) use_backslashes(order, word);
    for (std::string& variable : *plan.environment) use_backslashes(order, variable);
    return plan;
}

Result<void> save_order(const RunDirectory& run, const TaskOrder& order) {
    return converted(order.encode(), ::CryptProtectData, "encrypt")
        .and_then([&](const std::string& sealed) {
            return replace_file(run.path(), "order", sealed, Durability::process_crash);
        });
}

Result<TaskOrder> load_order(const RunDirectory& run) {
    return read_file(run.path() + "/order", order_bytes_max)
        .and_then([](std::string sealed) {
            return converted(std::move(sealed), ::CryptUnprotectData, "decrypt");
        })
        .and_then([](const std::string& bytes) { return TaskOrder::parse(bytes); });
}

}  // namespace drover::drivers
