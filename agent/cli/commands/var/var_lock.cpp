// `var lock`: runs a program while holding the lock of a variable.

#include <atomic>
#include <cstring>
#include <iostream>
#include <span>
#include <thread>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/commands/var/var_text.hpp"
#include "agent/cli/other_program.hpp"
#include "agent/cli/text/text.hpp"
#include "agent/crypto/cipher.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/numbers.hpp"
#include "io/os/processes/signals.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr Duration lock_look_interval = std::chrono::milliseconds{20};
constexpr Duration lock_kill_timeout = std::chrono::seconds{3};

std::atomic<int> signal_during_lock{0};

struct LockOptions {
    std::string target;
    JsonValue variable;
    Duration ttl = std::chrono::seconds{15};
    Duration delay = std::chrono::seconds{15};
    Duration backoff = std::chrono::seconds{1};
    unsigned retries_max = 5;
};

void read_lock_time(const std::string& name, const std::string& given, Duration& time) {
    if (given.empty()) return;
    const auto parsed = parse_duration(given);
    if (!parsed || *parsed <= Duration{})
        throw CommandError{"-" + name + "=\"" + given + "\": write a time like 15s"};
    time = *parsed;
}

LockOptions read_lock_options(const Invocation& invocation) {
    const std::string& first = invocation.arguments()[0];
    LockOptions options;
    options.variable = JsonValue::Object{};
    if (names_variable_file(first)) {
        options.variable = read_variable_file(first, "");
    } else {
        options.variable.set("Path", first);
    }
    options.target = variable_target(text(options.variable, "Path"));
    const auto given = [&](const char* flag, const char* in_file) {
        return invocation.flags.value_or(flag, text(at(options.variable, "Lock"), in_file));
    };
    read_lock_time("ttl", given("ttl", "TTL"), options.ttl);
    read_lock_time("delay", given("delay", "LockDelay"), options.delay);
    read_lock_time("backoff", given("backoff", ""), options.backoff);
    if (const std::string* const count = invocation.flags.value("max-retry")) {
        const auto retries = parse_number<unsigned>(*count);
        if (!retries) throw CommandError{"-max-retry=\"" + *count + "\": write a count"};
        options.retries_max = *retries;
    }
    // The CLI chooses the lock ID, so that it can safely retry a request whose response was lost.
    options.variable.set("Lock",
                         JsonValue::Object{{"ID", secrets::random_id().text()},
                                           {"TTL", drover::duration_text(options.ttl)},
                                           {"LockDelay", drover::duration_text(options.delay)}});
    return options;
}

template <class Condition>
void sleep_unless(Duration time, Condition has_come) {
    for (const Instant end = io::now() + time; io::now() < end && !has_come();)
        std::this_thread::sleep_for(lock_look_interval);
}

Result<Reply> ask_about_lock(ApiClient& api, const LockOptions& options,
                             const std::string& operation) {
    JsonValue body = options.variable;
    if (operation != "lock-acquire") body.remove("Items");
    return api.put(options.target, body, {{operation, ""}});
}

// Acquires the lock and returns the time at which the successful request was sent. With
// -early-return, returns nullopt if the lock is already held.
Result<std::optional<Instant>> acquire_lock(const Invocation& invocation,
                                            const LockOptions& options) {
    for (unsigned failures = 0; signal_during_lock == 0;) {
        const Instant sent = io::now();
        const auto reply = ask_about_lock(*invocation.api, options, "lock-acquire");
        if (reply) return std::optional{sent};
        const Error& error = reply.error();
        const bool is_held = body_with_status(error, 409).has_value();
        if (is_held && invocation.flags.on("early-return")) return std::optional<Instant>{};
        failures = is_held ? 0 : failures + 1;
        if (failures > options.retries_max || body_with_status(error, 400) ||
            body_with_status(error, 403) || body_with_status(error, 501))
            return tl::unexpected{error};
        if (invocation.flags.on("verbose"))
            std::cerr << (is_held ? "Somebody else holds the lock" : error.message) << "\n";
        sleep_unless(options.backoff, [] { return signal_during_lock != 0; });
    }
    return fail(Errc::internal, "interrupted by a signal");
}

// The servers keep a lock for twice its TTL, and the program is terminated half a TTL earlier.
// Renewals run on their own thread, so that a hanging renewal cannot delay the termination.
int run_under_lock(const Invocation& invocation, const LockOptions& options, Instant acquired) {
    const auto program = or_fail(
        ForegroundProgram::start({invocation.arguments().begin() + 1, invocation.arguments().end()},
                                 invocation.flags.on("shell", true)),
        "Error running the program");
    const Duration safe_time = options.ttl + options.ttl / 2;
    std::atomic<Instant> safe_until{acquired + safe_time};
    const std::jthread renewals{[&](const std::stop_token& stop) {
        for (Duration pause = options.ttl / 2;;) {
            sleep_unless(pause, [&] { return stop.stop_requested(); });
            if (stop.stop_requested()) return;
            const Instant sent = io::now();
            const auto reply = ask_about_lock(*invocation.api, options, "lock-renew");
            if (reply) safe_until = sent + safe_time;
            if (!reply &&
                (body_with_status(reply.error(), 409) || reply.error().code == Errc::not_found))
                return safe_until.store(sent);
            pause = reply ? options.ttl / 2 : std::min(options.backoff, options.ttl / 4);
        }
    }};
    std::optional<Instant> lost;
    std::optional<int> code;
    while (!(code = program.exit_code())) {
        if (const int signal = signal_during_lock.exchange(0)) program.signal(signal);
        if (!lost && io::now() >= safe_until.load()) {
            lost = io::now();
            program.signal(drivers::terminate_signal);
        }
        if (lost && io::now() >= *lost + lock_kill_timeout) program.signal(drivers::kill_signal);
        std::this_thread::sleep_for(lock_look_interval);
    }
    if (!lost) return *code;
    program.kill_children();
    return report_error("The lock could not be renewed, so the program was ended");
}

int var_lock(const Invocation& invocation) {
    const LockOptions options =
        in_context("Error reading the lock", [&] { return read_lock_options(invocation); });
    on_end_signals([](int number) { signal_during_lock = number; });
    const auto acquired = or_fail(acquire_lock(invocation, options), "Error acquiring the lock");
    if (!acquired) return report_error("Somebody else holds the lock; nothing was run", 0);
    if (invocation.flags.on("verbose")) std::cerr << "The lock is acquired\n";
    // The lock is released also if the program cannot start.
    const int code =
        reporting_errors(1, [&] { return run_under_lock(invocation, options, *acquired); });
    const auto released = ask_about_lock(*invocation.api, options, "lock-release");
    if (!released && !body_with_status(released.error(), 409))
        std::cerr << "Warning: the lock stays until it expires: " << released.error().message
                  << "\n";
    return code;
}

}  // namespace

std::vector<Command> var_lock_commands() {
    return {{.names = {"var lock"},
             .usage = "[options] <path | @file> <command> [<argument>]...",
             .summary = "Run a program while holding the lock of a variable",
             .help = "The command waits for the lock, renews the lock while the program runs, and "
                     "releases it afterwards. If the lock cannot be renewed, the program receives "
                     "SIGTERM, and SIGKILL three seconds later.",
             .exits = "the program's exit code, 127 if it is missing, or 1 after an error or if "
                      "the lock was lost",
             .flags = {{"ttl", true, "how long the lock lasts without a renewal (default 15s)"},
                       {"delay", true,
                        "how long an expired lock cannot be acquired again (default 15s)"},
                       {"early-return", false,
                        "exit with 0 instead of waiting if the lock is already held"},
                       {"max-retry", true, "maximum number of retries after an error (default 5)"},
                       {"backoff", true, "time between attempts (default 1s)"},
                       {"shell", false, "run the command through /bin/sh (default true)"},
                       {"verbose", false, "print progress to standard error"}},
             .run = var_lock,
             .runs_another = true}};
}

}  // namespace drover::agent::cli
