# A producer and a worker of Sidekiq for ApplicationsTest. Arguments: producer or worker, then the addresses of the nodes.
require 'sidekiq'

role, *nodes = ARGV
require 'sidekiq/cli' if role == 'worker'
sentinels = nodes.map { |node| { host: node.split(':')[0], port: node.split(':')[1].to_i } }
Sidekiq.redis = { url: 'redis://redis', sentinels: sentinels }

class Job
  include Sidekiq::Worker
  sidekiq_retry_in { 1 }

  def perform(id)
    if id == 35 && !File.exist?('failed')
      File.write('failed', '')
      raise 'The first attempt fails.'
    end
    File.write('done', "#{id}\n", mode: 'a')
    # The leader is killed during this job: Sidekiq fetches with BRPOP, and cannot recover a job whose reply is lost.
    sleep 0.01 while id == 29 && !File.exist?('killed')
  end
end

if role == 'worker'
  Sidekiq.options[:poll_interval_average] = 0.2
  File.write('empty.rb', '')
  Sidekiq::CLI.instance.parse(['--require', './empty.rb', '--concurrency', '1'])
  Sidekiq::CLI.instance.run
else
  (0..).each do |id|
    break if File.exist?('stop')

    begin
      (id % 5).zero? && File.exist?('killed') ? Job.perform_in(0.5, id) : Job.perform_async(id)
      File.write('acknowledged', "#{id}\n", mode: 'a')
    rescue StandardError => e
      puts e.message
    end
    sleep 0.03
  end
end
