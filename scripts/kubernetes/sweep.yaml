# A sweep as an indexed Job: a pod a line of the design, any number at a time, on any nodes that see the same volume.
#
#   simrun sweep plan scenarios/peak.json --vary cdn.edge.disk=4TB,8TB --replications 20 --out reports/disks
#   sed "s|SWEEP|reports/disks|; s|LINES|$(wc -l < reports/disks/design.txt)|" scripts/kubernetes/sweep.yaml | kubectl apply -f -
#   while state=$(kubectl get job/simrun-sweep -o 'jsonpath={.status.conditions[?(@.status=="True")].type}') &&
#     ! echo "$state" | grep -Ew 'Complete|Failed'; do sleep 10; done
#   simrun sweep collect reports/disks
#
# The loop ends when the Job has completed or failed. After a failure, `collect` names the missing lines.
#
# The claim `simulations` holds the folder in which the sweep was planned: scenarios/ and reports/. The image is that of
# `make image`. Lines whose results stand are left at once, so after a failure delete the Job and apply it again.
apiVersion: batch/v1
kind: Job
metadata:
  name: simrun-sweep
spec:
  completionMode: Indexed
  completions: LINES
  parallelism: 20
  backoffLimitPerIndex: 2
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: simrun
          image: localhost/simrun:0.13.0
          imagePullPolicy: IfNotPresent
          workingDir: /simulations
          args: ["run", "--from", "SWEEP/design.txt", "--index", "$(JOB_COMPLETION_INDEX)"]
          resources:
            # Enough for peak.json, also with s3fifo; `simrun explain` gives run_memory for your scenario.
            requests: { cpu: "1", memory: 4Gi }
            limits: { memory: 8Gi }
          volumeMounts:
            - { name: simulations, mountPath: /simulations }
      volumes:
        - name: simulations
          persistentVolumeClaim: { claimName: simulations }
