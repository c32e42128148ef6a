#include "io/os/processes/windows/child.hpp"

#include <sstream>

#include "io/os/file_status.hpp"
#include "io/os/path.hpp"
#include "io/os/processes/windows/command_line.hpp"

namespace drover::drivers {
namespace {

// The inheritable copies of the descriptors that a child gets.
class Inheritance {
public:
    explicit Inheritance(const std::vector<int>& descriptors) {
        for (const int given : descriptors) {
            const int source =
                given == Spawn::inherited ? static_cast<int>(handles_.size()) : given;
            os::Handle copy = inheritable(os::handle_of(source));
            if (!copy) copy = inheritable(null_device().get());
            handles_.push_back(copy.get());
            owned_.push_back(std::move(copy));
        }
    }

    void give_to(STARTUPINFOEXW& startup) {
        STARTUPINFOW& info = startup.StartupInfo;
        info.dwFlags = STARTF_USESTDHANDLES;
        info.hStdInput = handles_.at(0);
        info.hStdOutput = handles_.at(1);
        info.hStdError = handles_.at(2);
        if (handles_.size() > 3) describe_to_c_library(info);
        SIZE_T size = 0;
        ::InitializeProcThreadAttributeList(nullptr, 1, 0, &size);
        attributes_.resize(size);
        startup.lpAttributeList =
            reinterpret_cast<LPPROC_THREAD_ATTRIBUTE_LIST>(attributes_.data());
        ::InitializeProcThreadAttributeList(startup.lpAttributeList, 1, 0, &size);
        ::UpdateProcThreadAttribute(startup.lpAttributeList, 0, PROC_THREAD_ATTRIBUTE_HANDLE_LIST,
                                    handles_.data(), handles_.size() * sizeof(HANDLE), nullptr,
                                    nullptr);
    }

private:
    static os::Handle null_device() {
        return os::Handle{::CreateFileW(L"NUL", GENERIC_READ | GENERIC_WRITE,
                                        FILE_SHARE_READ | FILE_SHARE_WRITE, nullptr, OPEN_EXISTING,
                                        0, nullptr)};
    }

    // A process without a standard handle has a negative one, which would mean the process itself.
    static os::Handle inheritable(HANDLE source) {
        HANDLE copy{};
        if (reinterpret_cast<std::intptr_t>(source) > 0) {
            ::DuplicateHandle(::GetCurrentProcess(), source, ::GetCurrentProcess(), &copy, 0, TRUE,
                              DUPLICATE_SAME_ACCESS);
        }
        return os::Handle{copy};
    }

    // The C library reads further descriptors as a count, a flag byte for each, and the handles.
    void describe_to_c_library(STARTUPINFOW& info) {
        const auto count = static_cast<int>(handles_.size());
        constexpr char is_open = 1;
        table_.assign(reinterpret_cast<const char*>(&count), sizeof count);
        table_.append(handles_.size(), is_open);
        table_.append(reinterpret_cast<char*>(handles_.data()), handles_.size() * sizeof(HANDLE));
        info.lpReserved2 = reinterpret_cast<BYTE*>(table_.data());
        info.cbReserved2 = static_cast<WORD>(table_.size());
    }

    std::vector<os::Handle> owned_;
    std::vector<HANDLE> handles_;
    std::vector<char> attributes_;
    std::string table_;
};

}  // namespace

std::optional<DWORD> Child::exit_code(DWORD milliseconds) const {
    DWORD code = 0;
    if (::WaitForSingleObject(process.get(), milliseconds) != WAIT_OBJECT_0 ||
        !::GetExitCodeProcess(process.get(), &code))
        return std::nullopt;
    return code;
}

Result<Child> create_child(const Spawn& plan, const std::vector<HANDLE>& jobs, DWORD flags) {
    auto line = command_line_of(plan.command);
    if (!line) return tl::unexpected{line.error()};
    const std::string& program = plan.command.front();
    const bool needs_shell = !line->starts_with(L'"');
    const std::wstring application =
        os::to_utf16(with_backslashes(needs_shell ? os::system_folder() + "/cmd.exe" : program));
    std::wstring environment = plan.environment ? environment_block(*plan.environment) : L"";
    const std::wstring directory = os::to_utf16(with_backslashes(plan.directory));
    Inheritance inheritance{plan.descriptors};
    STARTUPINFOEXW startup{};
    startup.StartupInfo.cb = sizeof startup;
    inheritance.give_to(startup);
    PROCESS_INFORMATION made{};
    const BOOL is_created = ::CreateProcessW(
        application.c_str(), line->data(), nullptr, nullptr, TRUE,
        flags | CREATE_SUSPENDED | CREATE_UNICODE_ENVIRONMENT | EXTENDED_STARTUPINFO_PRESENT,
        plan.environment ? environment.data() : nullptr,
        directory.empty() ? nullptr : directory.c_str(), &startup.StartupInfo, &made);
    DWORD error = ::GetLastError();
    ::DeleteProcThreadAttributeList(startup.lpAttributeList);
    if (!is_created) return os::fail_windows(error, "cannot run " + program);
    Child child{os::Handle{made.hProcess}, os::Handle{made.hThread}, made.dwProcessId};
    for (const HANDLE job : jobs) {
        if (::AssignProcessToJobObject(job, made.hProcess)) continue;
        error = ::GetLastError();
        ::TerminateProcess(made.hProcess, 1);
        return os::fail_windows(error, "cannot put " + program + " into a job object");
    }
    return child;
}

Result<os::Handle> create_job(const std::wstring& name) {
    ::SetLastError(ERROR_SUCCESS);
    os::Handle job{::CreateJobObjectW(nullptr, name.empty() ? nullptr : name.c_str())};
    JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits{};
    limits.BasicLimitInformation.LimitFlags =
        JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE | JOB_OBJECT_LIMIT_DIE_ON_UNHANDLED_EXCEPTION;
    if (job && ::GetLastError() != ERROR_ALREADY_EXISTS &&
        ::SetInformationJobObject(job.get(), JobObjectExtendedLimitInformation, &limits,
                                  sizeof limits))
        return job;
    const DWORD error = ::GetLastError();
    return os::fail_windows(error, "cannot create a job object");
}

// A job signals nothing when it becomes empty. A process in a driver call may never end.
void end_job(const os::Handle& job, UINT exit_code) {
    ::TerminateJobObject(job.get(), exit_code);
    JOBOBJECT_BASIC_ACCOUNTING_INFORMATION counts{};
    for (int tries = 0; tries < 500; ++tries) {
        if (!::QueryInformationJobObject(job.get(), JobObjectBasicAccountingInformation, &counts,
                                         sizeof counts, nullptr) ||
            counts.ActiveProcesses == 0)
            return;
        ::Sleep(10);
    }
}

Pipe make_pipe() {
    HANDLE reads{}, writes{};
    if (!::CreatePipe(&reads, &writes, nullptr, 64 << 10) && !os::set_errno()) return {};
    Pipe pipe{UniqueFd{os::descriptor_of(os::Handle{reads})},
              UniqueFd{os::descriptor_of(os::Handle{writes})}};
    return pipe.reads.valid() && pipe.writes.valid() ? std::move(pipe) : Pipe{};
}

// Windows drops dots and spaces at the end of a name, which would hide a batch file's suffix.
std::string find_program(const std::string& name, const std::vector<std::string>& folders) {
    if (name.ends_with('.') || name.ends_with(' ')) return {};
    const bool has_suffix = name.find('.', name.find_last_of("/\\") + 1) != std::string::npos;
    for (const std::string& folder :
         os::is_absolute(name) ? std::vector<std::string>{""} : folders) {
        for (const std::string suffix : {"", ".com", ".exe", ".bat", ".cmd"}) {
            std::string path = (folder.empty() ? "" : folder + "/") + name + suffix;
            const auto status = os::status_of(path);
            if (status && status->is_regular() && (has_suffix || !suffix.empty())) return path;
        }
    }
    return {};
}

std::vector<std::string> folders_in_path(const std::string& path) {
    std::vector<std::string> folders;
    std::istringstream parts{path};
    for (std::string one; std::getline(parts, one, ';');) {
        std::erase(one, '"');
        if (os::is_absolute(one)) folders.push_back(one);
    }
    return folders;
}

}  // namespace drover::drivers
