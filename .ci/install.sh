# Sourced by common.sh: functions that install what the tests use, on Debian.
missing=()
programs=~/.cache/uitto-programs

# Installs the Debian packages that were added to "missing".
install_missing() {
  if [ ${#missing[@]} -gt 0 ]; then
    apt-get update -q
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${missing[@]}"
  fi
  missing=()
}

# Installs packages of conda-forge into a folder below $programs. Arguments: the folder's name, then the packages.
conda_install() {
  local folder=$programs/$1 problem="micromamba is not on the PATH"
  shift
  if [ "$(cat "$folder/installed" 2> /dev/null)" = "$*" ]; then
    return
  elif command -v micromamba > /dev/null; then
    rm -rf "$folder"
    if micromamba create -y -q -p "$folder" --override-channels -c conda-forge "$@"; then
      echo "$*" > "$folder/installed"
      return
    fi
    problem="micromamba has failed"
  fi
  notes+=("Cannot install $* from conda-forge, because $problem. The tests that need it are skipped, which fails this script.")
  echo "${notes[-1]}"
}

install_build_tools() {
  if ! command -v javac > /dev/null; then
    conda_install jdk openjdk=25
    export JAVA_HOME=$programs/jdk/lib/jvm
    PATH=$JAVA_HOME/bin:$PATH
  fi

  command -v mvn > /dev/null || missing+=(maven)
  install_missing
  # Debian's Maven is too old for the build, but can download a newer one.
  if [[ $(mvn -B -v) =~ Apache\ Maven\ 3\.[0-9]\. ]]; then
    local version=3.10.3
    [ -d "$programs/apache-maven-$version" ] ||
      (cd "$work" && mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.8.1:unpack \
        -Dartifact="org.apache.maven:apache-maven:$version:tar.gz:bin" -DoutputDirectory="$programs" -DmarkersDirectory=.)
    PATH=$programs/apache-maven-$version/bin:$PATH
  fi
}

install_programs() {
  command -v openssl > /dev/null || missing+=(openssl)
  # The tests of disk faults compile C programs and mount disk images.
  command -v cc > /dev/null || missing+=(gcc libc6-dev)
  command -v mkfs.ext4 > /dev/null || missing+=(e2fsprogs)
  # These check the completion script, the unit file and the alert rules.
  command -v zsh > /dev/null || missing+=(zsh)
  command -v systemd-analyze > /dev/null || missing+=(systemd)
  command -v promtool > /dev/null || missing+=(prometheus)
  # The PostgreSQL tests start their own server.
  compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null || missing+=(postgresql)
  # The tests of the web pages use a real browser.
  command -v chromium > /dev/null || missing+=(chromium)
  command -v chromedriver > /dev/null || missing+=(chromium-driver)
  # The network partition tests run nodes in network namespaces, and also need the permission to create them.
  command -v ip > /dev/null || missing+=(iproute2)
  command -v iptables > /dev/null || missing+=(iptables)
  # The tests of the etcd service use etcd's clients, and compare the replies with those of a real etcd.
  command -v etcdctl > /dev/null || missing+=(etcd-client)
  command -v etcd > /dev/null || missing+=(etcd-server)
  command -v patroni > /dev/null || missing+=(patroni)
  /usr/bin/python3 -c 'import etcd3' 2> /dev/null || missing+=(python3-etcd3)
  # The tests of the Redis service use ioredis and BullMQ from npm, and compare the replies with those of a real Redis.
  command -v redis-server > /dev/null || missing+=(redis-server)
  install_missing
  if ! node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2> /dev/null; then
    conda_install nodejs nodejs=26
    PATH=$programs/nodejs/bin:$PATH
  fi

  # The backup tests start their own S3-compatible server.
  conda_install seaweedfs seaweedfs

  # The tests of the chart render it with Helm, which Debian does not package.
  if ! command -v helm > /dev/null; then
    conda_install helm kubernetes-helm
    PATH=$PATH:$programs/helm/bin
  fi

  npm install --silent --prefix "$programs/npm" ioredis@6.2.0 bullmq@6.9.14
  export NODE_PATH=$programs/npm/node_modules
}

install_long_programs() {
  # ApplicationsTest runs Celery and Sidekiq on the Redis service.
  /usr/bin/python3 -c 'import celery, redis' 2> /dev/null || missing+=(python3-celery python3-redis)
  ruby -e 'require "sidekiq"' 2> /dev/null || missing+=(ruby-sidekiq)
  install_missing

  # KubernetesTest and HelmChartTest need Kubernetes' control plane, which Debian does not package.
  if ! command -v kube-apiserver > /dev/null; then
    conda_install kubernetes kubernetes-server=1.34
    echo "\$ PATH=\$PATH:$programs/kubernetes/bin"
    PATH=$PATH:$programs/kubernetes/bin
  fi
}
