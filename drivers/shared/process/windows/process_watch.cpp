// See drivers/shared/process/process_watch.hpp. The system's thread pool waits.
#include "drivers/shared/process/process_watch.hpp"

#include "io/os/processes/windows/process_handle.hpp"

namespace drover::drivers {
namespace {

struct RegisteredWait {
    RegisteredWait(os::Handle handle, std::function<void()> callback)
        : process{std::move(handle)}, post{std::move(callback)} {}
    ~RegisteredWait() {
        if (wait != nullptr) ::UnregisterWaitEx(wait, INVALID_HANDLE_VALUE);  // waits for `post`
    }
    RegisteredWait(const RegisteredWait&) = delete;
    RegisteredWait& operator=(const RegisteredWait&) = delete;

    os::Handle process;
    std::function<void()> post;
    HANDLE wait{};
};

}  // namespace

Result<std::shared_ptr<void>> watch_end_of(const ProcessId& process, io::Strand& strand,
                                           std::function<void()> on_end) {
    os::Handle handle = open_process(process);
    if (!handle) return fail(Errc::not_found, "the process has ended");
    const auto watch = std::make_shared<RegisteredWait>(
        std::move(handle), std::bind_front(strand.poster(), std::move(on_end)));
    const auto call = [](void* self, BOOLEAN) { static_cast<RegisteredWait*>(self)->post(); };
    if (::RegisterWaitForSingleObject(&watch->wait, watch->process.get(), call, watch.get(),
                                      INFINITE, WT_EXECUTEONLYONCE))
        return watch;
    const DWORD error = ::GetLastError();
    return os::fail_windows(error, "cannot watch process " + std::to_string(process.pid));
}

}  // namespace drover::drivers
