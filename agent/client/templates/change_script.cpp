#include "agent/client/templates/change_script.hpp"

#include <future>
#include <memory>

#include "engine/base/duration.hpp"

namespace drover::agent {

Result<void> run_in_task(drivers::Driver& driver, const drivers::TaskHandle& handle,
                         const schema::ChangeScript& script) {
    drivers::ExecCommand command;
    command.arguments.push_back(script.command());
    command.arguments.insert(command.arguments.end(), script.args().begin(), script.args().end());
    // The callback shares the promise, because the command may end after the wait has timed out.
    const auto ended = std::make_shared<std::promise<Result<int>>>();
    auto end = ended->get_future();
    drivers::ExecReceiver receiver;
    receiver.on_output = [](std::string_view, bool) {};
    receiver.on_end = [ended](Result<int> code) { ended->set_value(std::move(code)); };
    const auto session = driver.exec(handle, command, std::move(receiver));
    if (!session) return tl::unexpected{session.error()};
    (*session)->close_input();
    const Duration timeout{script.timeout() > 0 ? script.timeout() : 5'000'000'000};
    if (end.wait_for(timeout) != std::future_status::ready)
        return fail(Errc::timed_out, "it was ended after its timeout of " + duration_text(timeout));
    const Result<int> code = end.get();
    if (!code) return tl::unexpected{code.error()};
    if (*code != 0) return fail(Errc::internal, "it ended with exit code " + std::to_string(*code));
    return {};
}

}  // namespace drover::agent
