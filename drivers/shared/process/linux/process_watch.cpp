#include "drivers/shared/process/process_watch.hpp"

#include <cerrno>

namespace drover::drivers {

Result<std::shared_ptr<void>> watch_end_of(const ProcessId& process, io::Strand& strand,
                                           std::function<void()> on_end) {
    auto descriptor = watch_process(process);
    if (!descriptor) return tl::unexpected{descriptor.error()};
    if (!strand.watch(descriptor->get(), io::Strand::readable,
                      [on_end = std::move(on_end)](io::Strand::Events) { on_end(); }))
        return fail_errno("cannot watch process", std::to_string(process.pid), errno);
    return std::shared_ptr<void>{nullptr, [&strand, number = descriptor->release()](void*) {
                                     strand.forget(number);
                                     ::close(number);
                                 }};
}

}  // namespace drover::drivers
