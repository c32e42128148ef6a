#include "tests/drivers/shared/container/real_engine.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "drivers/docker/docker.hpp"
#include "drivers/podman/podman.hpp"
#include "io/tls/certificate_authority.hpp"

namespace drover::drivers {
namespace {

bool runs(const std::string& command) {
    return std::system(("{ " + command + "; } >/dev/null 2>&1").c_str()) == 0;
}

constexpr const char* podman_settings =
    "[engine]\ncgroup_manager = \"cgroupfs\"\nevents_logger = \"file\"\nruntime = \"runc\"\n";

}  // namespace

RealRuntime::RealRuntime(std::string name)
    : name_{std::move(name)}, control_groups_{"drover-test-" + std::to_string(::getpid())} {
    const std::string program = name_ == "docker" ? "dockerd" : "podman";
    if (::geteuid() != 0) {
        why_not_ = "only root can start it";
    } else if (!runs("command -v " + program) || !runs("command -v runc")) {
        why_not_ = program + " or runc is not installed";
    } else if (!runs("busybox --help") || !runs("unshare --net true")) {
        why_not_ = "busybox or network namespaces are missing";
    } else {
        start();
    }
}

std::string RealRuntime::command() const {
    const std::string& root = root_.path();
    const std::string socket = "unix://" + root + "/engine.sock";
    if (name_ == "docker") {
        return "busybox ifconfig lo up; exec dockerd -H tcp://127.0.0.1:2376 --tlsverify "
               "--tlscacert ca.pem "
               "--tlscert cert.pem --tlskey key.pem --data-root " +
               root + "/data --exec-root " + root + "/run -H " + socket + " -p " + root +
               "/pid --iptables=false --bridge=none --cgroup-parent /" + control_groups_ +
               " --exec-opt native.cgroupdriver=cgroupfs";
    }
    return "CONTAINERS_CONF=" + root + "/conf exec podman --root " + root + "/data --runroot " +
           root + "/run --tmpdir " + root + "/tmp --network-config-dir " + root +
           "/networks system service --time=0 " + socket;
}

void RealRuntime::write_certificates() const {
    const auto authority = io::make_authority({.subject = {"engines"}}, wall_now()).value();
    const auto own =
        io::sign_certificate(authority, {"engine", {}, {"127.0.0.1"}}, wall_now()).value();
    for (const auto& [name, text] : {std::pair{"ca.pem", authority.certificate},
                                     {"cert.pem", own.certificate},
                                     {"key.pem", own.key}}) {
        EXPECT_TRUE(replace_file(root_.path(), name, text, Durability::process_crash));
    }
}

Config RealRuntime::tls_options() const {
    const std::string& root = root_.path();
    return {{"endpoint", "tcp://127.0.0.1:2376"},
            {"tls", Config{{"ca", root + "/ca.pem"},
                           {"cert", root + "/cert.pem"},
                           {"key", root + "/key.pem"}}}};
}

void RealRuntime::start() {
    write_certificates();
    const std::string log = root_.path() + "/log";
    (void)replace_file(root_.path(), "conf", podman_settings, Durability::process_crash);
    process_ = ::fork();
    if (process_ == 0) {
        const int output = ::open(log.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600);
        ::dup2(output, STDOUT_FILENO);
        ::dup2(output, STDERR_FILENO);
        (void)!::chdir(root_.path().c_str());  // Podman writes files to its working directory
        ::execlp("unshare", "unshare", "--net", "sh", "-c", command().c_str(), nullptr);
        ::_exit(127);
    }
    const auto found = driver();
    using Health = DriverFingerprint::Health;
    for (int tries = 0; tries < 300; ++tries) {
        if (found->fingerprint().health == Health::healthy) return import_image();
        if (::waitpid(process_, nullptr, WNOHANG) != 0) process_ = 0;
        if (process_ == 0) break;
        ::poll(nullptr, 0, 100);
    }
    why_not_ = name_ + " does not start here: " + content_of(log).substr(0, 2000);
}

void RealRuntime::import_image() {
    const std::string root = root_.path() + "/root";
    const std::string archive = root_.path() + "/root.tar";
    const bool packed =
        runs("mkdir -p " + root + "/bin " + root + "/etc && cp $(command -v busybox) " + root +
             "/bin/busybox && for a in $(busybox --list); do ln -s busybox " + root +
             "/bin/$a; done; tar -C " + root + " -cf " + archive + " .");
    const UniqueFd file{::open(archive.c_str(), O_RDONLY | O_CLOEXEC)};
    RuntimeClient client{{.socket = socket()}};
    const auto imported = client.call({.method = "POST",
                                       .path = "/images/create?fromSrc=-&repo=localhost%2Fbusy%3A1",
                                       .body_file = file.get()});
    // Verify the import, so that no test tries to pull the image from a registry.
    const auto found = client.call({.path = "/images/localhost%2Fbusy%3A1/json"});
    if (!packed || !found || found->status != 200) {
        why_not_ = "the image cannot be made: " + (imported ? imported->body : "no answer");
    }
}

std::unique_ptr<ContainerDriver> RealRuntime::driver(Config options) const {
    options[name_ == "docker" ? "endpoint" : "socket_path"] = socket();
    if (name_ == "docker") return std::make_unique<Docker>(*docker_options_of(options));
    return std::make_unique<Podman>(*podman_options_of(options));
}

RealRuntime::~RealRuntime() {
    if (process_ > 0) {
        ::kill(process_, SIGTERM);
        ::waitpid(process_, nullptr, 0);
    }
    // With cgroup v1, the runtime has created a cgroup in each hierarchy.
    (void)runs("find /sys/fs/cgroup -depth -type d -path '*/" + control_groups_ +
               "*' -exec rmdir {} +");
    (void)runs("awk '{print $2}' /proc/mounts | grep '^" + root_.path() +
               "' | sort -r | xargs -r umount -l");
}

}  // namespace drover::drivers
